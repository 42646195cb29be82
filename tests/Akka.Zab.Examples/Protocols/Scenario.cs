using Akka.Actor;

namespace Akka.Zab.Examples.Protocols;

/// <summary>Connects the actors of a model through a network that the test controls, and prints what happens.</summary>
internal abstract class Scenario(Action<string> print) : Story
{
    private readonly Dictionary<string, IActorRef> _parties = [];
    private readonly Dictionary<(string From, string To), IActorRef> _links = [];
    private readonly List<Packet> _inFlight = [];

    /// <summary>The lines that have been printed.</summary>
    protected List<string> Trace { get; } = [];

    /// <summary>Runs the protocol without a fault.</summary>
    public abstract void Succeed();

    /// <summary>Runs the protocol into its problem.</summary>
    public abstract void Fail();

    protected void Print(string line)
    {
        Trace.Add(line);
        print(line);
    }

    protected void Start(string party, Props props) => _parties[party] = Sys.ActorOf(props);

    protected void Crash(string party)
    {
        Print($"{party} crashes");
        Crash(_parties[party]);
    }

    /// <summary>Returns the reference through which one party sends to another.</summary>
    protected IActorRef Link(string from, string to)
    {
        if (!_links.ContainsKey((from, to)))
            _links[(from, to)] = Sys.ActorOf(Props.Create(() => new LinkActor(from, to, _inFlight)));
        return _links[(from, to)];
    }

    /// <summary>Delivers messages, oldest first, until none that matches is in flight.</summary>
    protected void Deliver(Predicate<Packet>? matches = null)
    {
        while (Take(matches ?? (_ => true)) is { } packet)
        {
            Print($"{packet}");
            _parties.GetValueOrDefault(packet.To)?.Tell(packet.Message, Link(packet.To, packet.From));
        }
    }

    /// <summary>Drops the messages in flight that match.</summary>
    protected void Lose(Predicate<Packet> matches)
    {
        while (Take(matches) is { } packet)
            Print($"{packet} is lost");
    }

    private Packet? Take(Predicate<Packet> matches)
    {
        var packet = _inFlight.Find(matches);
        if (packet is not null)
            _inFlight.Remove(packet);
        return packet;
    }

    protected sealed record Packet(string From, string To, object Message)
    {
        public override string ToString() =>
            $"  {From} -> {To}: {Message}".Replace(" { }", "").Replace("=  }", "= none }");
    }

    private sealed class LinkActor(string from, string to, List<Packet> inFlight) : UntypedActor
    {
        protected override void OnReceive(object message) => inFlight.Add(new Packet(from, to, message));
    }
}
