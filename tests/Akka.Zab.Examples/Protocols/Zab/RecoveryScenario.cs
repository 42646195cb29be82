using Akka.Zab.TestKit.Probes;

namespace Akka.Zab.Examples.Protocols.Zab;

internal static class RecoveryScenario
{
    public static void Run(Action<string> print)
    {
        using var peers = new WiredPeers { Print = print };
        print("server 3 leads epoch 1");
        peers.Create(1, "/a");
        peers.Deliver();
        peers.Create(3, "/b");
        peers.Deliver(lostTo: 2);
        peers.Create(3, "/c");
        peers.Deliver(lostTo: [1, 2]);
        Assert.Equal(new Zxid(1, 3), peers[3].Journal.History[^1]);

        peers.Crash(3);
        peers.Deliver();
        peers.Restart(3);
        peers.Deliver();

        Assert.Equal(1, peers[3].Leader);
        Assert.All([1, 2, 3], id => Assert.Equal([new Zxid(1, 1), new Zxid(1, 2)], peers[id].Journal.History));
        print("every server has 1.1 and 1.2; 1.3 is discarded");
    }
}
