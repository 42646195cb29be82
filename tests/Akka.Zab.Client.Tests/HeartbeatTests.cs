namespace Akka.Zab.Client.Tests;

/// <summary>When a client pings, and when it disconnects from a silent server. The session timeout is 10 s.</summary>
public class HeartbeatTests : ClientTestKit
{
    [Fact]
    public async Task An_idle_client_pings_and_leaves_a_silent_server_after_two_thirds_of_the_timeout()
    {
        await Connect();
        Advance(3334, () => Session.HasMessages);
        var ping = Sent();
        Assert.IsType<Ping>(ping.Operation);
        Answer([ping], DoneReply.Instance);
        Settle();
        Advance(3334, () => Session.HasMessages);
        Assert.IsType<Ping>(Sent().Operation);
        Advance(3334, () => Gateway.HasMessages); // what it was surely heard with last is two thirds ago
        Session.ExpectMsg<Detach>();
        Assert.Equal(99, Gateway.ExpectMsg<Connect>().SessionId);
    }

    [Fact]
    public async Task A_slow_write_has_two_thirds_of_the_timeout_even_if_sent_just_before_a_heartbeat()
    {
        var (slow, request) = await WriteSlowlyAsync();

        Pass(3300);
        Answer([request], DoneReply.Instance);
        await slow;
    }

    [Fact]
    public async Task A_busy_client_leaves_a_silent_server_two_thirds_of_the_timeout_after_its_last_reply()
    {
        var (slow, _) = await WriteSlowlyAsync();

        Pass(3334);
        await Assert.ThrowsAsync<ConnectionLossException>(() => slow);
    }

    /// <summary>
    /// One write is answered just before the first heartbeat. The next has been in flight for a third of the timeout.
    /// </summary>
    private async Task<(Task, NumberedRequest)> WriteSlowlyAsync()
    {
        var client = await Connect();
        Pass(3233);
        var quick = client.DeleteAsync("/quick");
        Answer(Receive(1), DoneReply.Instance);
        await quick;
        var slow = client.DeleteAsync("/slow");
        var request = Sent();
        Pass(100);
        Pass(3233);
        Assert.IsType<Ping>(Sent().Operation);
        return (slow, request);
    }

    /// <summary>Lets time pass, and waits until the client has done what was due.</summary>
    private void Pass(int ms)
    {
        Advance(ms);
        Settle();
    }
}
