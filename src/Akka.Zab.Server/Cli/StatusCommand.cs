using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Akka.Zab.Client.Transport;
using Akka.Zab.Server.Cli.Connections;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Server.Cli.Status;
using Spectre.Console;

namespace Akka.Zab.Server.Cli;

/// <summary><c>zab status</c>: prints the state of each server, and whether one of them can stop.</summary>
internal static class StatusCommand
{
    public static Command Create()
    {
        var connection = new ConnectionOptions();
        var canStop = new Option<int?>("--can-stop")
        {
            Description = "Exit with 0 only if the other servers keep a quorum without this one. List all members in --servers.",
            HelpName = "ID",
        };
        var json = new Option<bool>("--json") { Description = "Print JSON." };
        var command = new Command("status", "Shows role, epoch, zxid, sessions, znodes and latency of each server.") { canStop, json };
        foreach (var option in connection.For(logsIn: false, usesDefaultAcl: false)) command.Options.Add(option);
        command.SetAction((parsed, stop) =>
        {
            var tls = connection.Tls(parsed);
            var survey = new EnsembleSurvey(Addresses(connection.Servers(parsed)), tls, WordClient.DefaultTimeout(tls));
            return parsed.GetValue(canStop) is { } id
                ? CheckStopAsync(survey, id, parsed.GetValue(json), stop)
                : ShowAsync(survey, parsed.GetValue(json), stop);
        });
        return command;
    }

    static async Task<int> ShowAsync(EnsembleSurvey survey, bool json, CancellationToken stop)
    {
        var (reports, split) = await survey.CompareAsync(stop);
        if (json) WriteJson(writer => Write(writer, reports));
        else WriteTable(reports);
        ReportFailures(reports, json);
        if (ServerReport.DescribeAclMismatch(reports) is { } mismatch) Console.Error.WriteLine($"warning: {mismatch}");
        var problems = $"{split} {ServerReport.DescribeStalls(reports)}".Trim();
        return problems.Length == 0 ? ExitCode.Ok : throw new RefusedException(problems);
    }

    static async Task<int> CheckStopAsync(EnsembleSurvey survey, int id, bool json, CancellationToken stop)
    {
        var members = await survey.MembersAsync(stop);
        var reports = members.Select(static member => member.Report).ToArray();
        var decision = StopDecision.Decide(id, members);
        if (json) WriteJson(writer => Write(writer, decision, reports));
        ReportFailures(reports, json);
        if (!decision.CanStop) throw new RefusedException(decision.Reason);
        if (!json) Console.WriteLine(decision.Reason);
        return ExitCode.Ok;
    }

    /// <exception cref="RefusedException">No server answered.</exception>
    static void ReportFailures(ServerReport[] reports, bool json)
    {
        var failures = ServerReport.DescribeFailures(reports);
        if (reports.All(static report => report.Failure is not null))
            throw new RefusedException($"No server answers at {string.Join(", ", reports.Select(static report => report.Address))}. {failures}");
        if (!json && failures.Length > 0) Console.Error.WriteLine(failures);
    }

    static IReadOnlyList<string> Addresses(string servers)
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

    static void WriteTable(ServerReport[] reports)
    {
        var table = new Table().Border(TableBorder.Rounded);
        table.AddColumns("Server", "Role", "Epoch", "Zxid", "Sessions", "Connections", "Znodes", "Latency min/avg/max");
        foreach (var report in reports)
        {
            var role = report switch
            {
                { JournalStalledFor: not null } => $"[red]{report.Role}, journal stalled[/]",
                { Leads: true } => $"[green]{report.Role}[/]",
                { Serves: true } => report.Role,
                _ => $"[red]{report.Role}[/]",
            };
            if (!report.Serves) table.AddRow(Markup.Escape(report.Address), role);
            else
                table.AddRow(
                    Markup.Escape(report.Address), role, Text(report.Epoch), $"0x{report.Zxid:x}",
                    Text(report.Sessions), Text(report.Connections), Text(report.Znodes), Latency(report));
        }
        AnsiConsole.Write(table);
    }

    static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    static string Latency(ServerReport report) => string.Create(
        CultureInfo.InvariantCulture,
        $"{report.LatencyMinMs:0}/{report.LatencyAverageMs:0.0##}/{report.LatencyMaxMs:0} ms");

    static void WriteJson(Action<Utf8JsonWriter> write)
    {
        using var output = StandardStreams.OpenOutput();
        using (var writer = new Utf8JsonWriter(output, new JsonWriterOptions { Indented = true })) write(writer);
        output.WriteByte((byte)'\n');
    }

    static void Write(Utf8JsonWriter writer, StopDecision decision, ServerReport[] reports)
    {
        writer.WriteStartObject();
        writer.WriteBoolean("canStop", decision.CanStop);
        writer.WriteString("reason", decision.Reason);
        writer.WritePropertyName("servers");
        Write(writer, reports);
        writer.WriteEndObject();
    }

    static void Write(Utf8JsonWriter writer, ServerReport[] reports)
    {
        writer.WriteStartArray();
        foreach (var report in reports) Write(writer, report);
        writer.WriteEndArray();
    }

    static void Write(Utf8JsonWriter writer, ServerReport report)
    {
        writer.WriteStartObject();
        writer.WriteString("server", report.Address);
        writer.WriteString("role", report.Role);
        writer.WriteBoolean("serving", report.Serves);
        if (report.Failure is not null) writer.WriteString("error", report.Failure);
        if (report.JournalStalledFor is { } stalledFor)
            writer.WriteNumber("journalStalledSeconds", (long)stalledFor.TotalSeconds);
        if (report.Serves)
        {
            writer.WriteNumber("epoch", report.Epoch);
            writer.WriteString("zxid", $"0x{report.Zxid:x}");
            writer.WriteNumber("sessions", report.Sessions);
            writer.WriteNumber("connections", report.Connections);
            writer.WriteNumber("outstanding", report.Outstanding);
            writer.WriteNumber("znodes", report.Znodes);
            writer.WriteNumber("latencyMinMs", report.LatencyMinMs);
            writer.WriteNumber("latencyAverageMs", report.LatencyAverageMs);
            writer.WriteNumber("latencyMaxMs", report.LatencyMaxMs);
            writer.WriteString("version", report.Version);
        }
        writer.WriteEndObject();
    }
}
