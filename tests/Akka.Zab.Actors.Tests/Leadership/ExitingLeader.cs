using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Leadership;

namespace Akka.Zab.Actors.Tests.Leadership;

/// <summary>The program <c>exit SERVER</c>: leads <c>/e</c>, and exits without stopping anything.</summary>
internal static class ExitingLeader
{
    public static async Task RunAsync(string server)
    {
        var system = ActorSystem.Create("app", "akka { loglevel = OFF, stdout-loglevel = OFF }");
        var sessions = new ZabSessions(server);
        var leads = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorOf(ZabLeadership.Props(sessions, "/e", term => Worker.Of(
            _ => leads.SetResult(),
            stopped: () => Console.Write(sessions.Current!.ExistsAsync(term.LockNode).Result is null ? "" : "held"))));
        await leads.Task;
    }
}
