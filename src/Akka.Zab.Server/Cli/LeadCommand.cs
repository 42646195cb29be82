using System.CommandLine;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Connections;

namespace Akka.Zab.Server.Cli;

/// <summary><c>zab lead</c>: transfers leadership to a given server.</summary>
internal static class LeadCommand
{
    public static Command Create()
    {
        var session = new EnsembleSession();
        var to = new Option<int>("--to")
        {
            Description = "Server id of the new leader.",
            HelpName = "ID",
            Required = true,
        };
        var command = new Command("lead", $"Transfers leadership to another server.\n{LoginAdvice.EnsembleChange}");
        command.Options.Add(to);
        foreach (var option in session.Options) command.Options.Add(option);
        command.SetAction((parsed, stop) => session.RunAsync(
            parsed,
            client => TransferAsync(client, parsed.GetRequiredValue(to), stop),
            stop));
        return command;
    }

    private static async Task TransferAsync(ZabClient client, int to, CancellationToken stop)
    {
        try
        {
            await SurelyAsync(() => client.TransferLeadershipAsync(to, stop));
        }
        catch (ZabException e) when (e.Error == ZabError.NewConfigNoQuorum)
        {
            throw new RefusedException($"{e.Message} 'zab status' shows the state of each server.");
        }
    }

    /// <summary>
    /// Retries after a connection loss, because the transfer itself may disconnect the client. The retry is safe: a transfer to the
    /// current leader succeeds.
    /// </summary>
    internal static async Task SurelyAsync(Func<Task> transfer)
    {
        while (true)
        {
            try
            {
                await transfer();
                return;
            }
            catch (ConnectionLossException)
            {
                // The next request waits until the client is connected again.
            }
        }
    }
}
