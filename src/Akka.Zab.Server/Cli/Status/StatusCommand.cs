using System.CommandLine;
using Akka.Zab.Client.Transport;
using Akka.Zab.Server.Cli.Connections;
using Akka.Zab.Server.Cli.Status;
using Spectre.Console;

namespace Akka.Zab.Server.Cli;

/// <summary><c>zab status</c>: prints the diagnosis and each server's state, or whether one can stop.</summary>
internal static class StatusCommand
{
    private const string Details = """
        It uses the four-letter words srvr, mntr and diag, so it needs no leader and no login. A server is
        unreachable after 2 s, or 5 s with TLS. Latency is that of ZooKeeper clients: the minimum, average and
        maximum in milliseconds.

        The exit code is 1 if writes have stopped, no listed server serves, a journal is stalled, or the servers belong
        to different ensembles. --can-write also fails if it cannot tell, but not for a stalled minority. A server with
        a stalled journal does not count for --can-stop.

        JSON of a server: server, role, serving, and where they apply id, error and journalStalledSeconds. One that
        serves adds epoch, zxid, sessions, connections, outstanding, znodes, latencyMinMs, latencyAverageMs,
        latencyMaxMs and version.

        JSON with --can-write: canWrite (null if unknown), reason, findings (kind, servers, text), servers. With
        --can-stop: canStop, reason, servers.
        """;

    public static Command Create()
    {
        var connection = new ConnectionOptions();
        var canStop = new Option<int?>("--can-stop")
        {
            Description = "Exit with 0 only if the other servers keep a quorum without this one. List all members in --servers.",
            HelpName = "ID",
        };
        var canWrite = new Option<bool>("--can-write")
        {
            Description = "Exit with 0 only if the ensemble is known to have a leader and a quorum that can write.",
        };
        var json = new Option<bool>("--json")
        {
            Description = "Print JSON: an array of servers. With --can-write, an object that also has the findings.",
        };
        var command = new DetailedCommand(
            "status", "Says what is wrong with the ensemble, and shows each server's state.", Details)
        {
            canWrite, canStop, json,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(canWrite) is { Implicit: false } && result.GetResult(canStop) is not null)
                result.AddError("Use either --can-write or --can-stop.");
        });
        foreach (var option in connection.For(logsIn: false, usesDefaultAcl: false)) command.Options.Add(option);
        command.SetAction((parsed, stop) =>
        {
            var tls = connection.Tls(parsed);
            var survey = new EnsembleSurvey(Addresses(connection.Servers(parsed)), tls, WordClient.DefaultTimeout(tls));
            return parsed.GetValue(canStop) is { } id
                ? CheckStopAsync(survey, id, parsed.GetValue(json), stop)
                : ShowAsync(survey, parsed.GetValue(canWrite), parsed.GetValue(json), stop);
        });
        return command;
    }

    private static async Task<int> ShowAsync(EnsembleSurvey survey, bool mustWrite, bool json, CancellationToken stop)
    {
        var (reports, split) = await survey.CompareAsync(stop);
        var status = await survey.DiagnoseAsync(reports, split is not null, stop);
        if (!json) Print(status);
        else if (mustWrite) StatusJson.Print(status);
        else StatusJson.Print(status.Reports);
        ReportFailures(reports, json);
        if (ServerReport.DescribeAclMismatch(reports) is { } mismatch) Console.Error.WriteLine($"warning: {mismatch}");
        if (mustWrite && split is null) return status.Diagnosis.CanWrite == true ? ExitCode.Ok : ExitCode.Refused;
        // The general advice would blur a finding's cause.
        var stalls = ServerReport.DescribeStalls(reports, advises: json || status.Diagnosis.Findings.Count == 0);
        var problems = $"{split} {stalls}".Trim();
        if (problems.Length > 0) throw new RefusedException(problems);
        var serves = status.Diagnosis.CanWrite ?? Array.Exists(reports, static report => report.Serves);
        return serves ? ExitCode.Ok : ExitCode.Refused;
    }

    private static async Task<int> CheckStopAsync(EnsembleSurvey survey, int id, bool json, CancellationToken stop)
    {
        var (decision, reports) = await survey.DecideStopAsync(id, stop);
        if (json) StatusJson.Print(decision, reports);
        ReportFailures(reports, json);
        if (!decision.CanStop) throw new RefusedException(decision.Reason);
        if (!json) Console.WriteLine(decision.Reason);
        return ExitCode.Ok;
    }

    /// <exception cref="RefusedException">No server answered.</exception>
    private static void ReportFailures(ServerReport[] reports, bool json)
    {
        var failures = ServerReport.DescribeFailures(reports);
        if (reports.All(static report => report.Failure is not null))
        {
            throw new RefusedException(
                $"No server answers at {string.Join(", ", reports.Select(static report => report.Address))}. "
                + $"{failures}");
        }
        if (json || failures.Length == 0) return;
        var width = Console.IsErrorRedirected ? int.MaxValue : AnsiConsole.Profile.Width;
        foreach (var line in StatusTable.Wrap("", failures, width)) Console.Error.WriteLine(line);
    }

    private static IReadOnlyList<string> Addresses(string servers)
    {
        try
        {
            return ConnectString.Parse(servers).Servers;
        }
        catch (ArgumentException e)
        {
            throw new RefusedException(e.Message);
        }
    }

    private static void Print(EnsembleStatus status)
    {
        var (diagnosis, isTerminal) = (status.Diagnosis, !Console.IsOutputRedirected);
        var width = isTerminal ? AnsiConsole.Profile.Width : int.MaxValue;
        var colour = diagnosis.CanWrite != true ? Color.Red : diagnosis.Findings.Count > 0 ? Color.Yellow : Color.Green;
        foreach (var line in StatusTable.Wrap("", $"{diagnosis.Verdict}. {diagnosis.Detail}", width))
        {
            if (isTerminal) AnsiConsole.Console.WriteLine(line, colour);
            else Console.WriteLine(line);
        }
        string[] lines =
        [
            .. diagnosis.Findings.SelectMany(finding => StatusTable.Wrap("- ", $"{finding}", width)),
            "",
            .. StatusTable.Lines(status.Reports, width),
            .. diagnosis.Past.SelectMany(past => StatusTable.Wrap("", past, width).Prepend("")),
        ];
        foreach (var line in lines) Console.WriteLine(line);
    }
}
