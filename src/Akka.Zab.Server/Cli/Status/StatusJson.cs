using System.Text.Json;
using Akka.Zab.Server.Cli.Output;

namespace Akka.Zab.Server.Cli.Status;

/// <summary>The JSON of <c>zab status</c>.</summary>
internal static class StatusJson
{
    public static void Print(ServerReport[] reports) => WriteJson(writer => Write(writer, reports));

    public static void Print(StopDecision decision, ServerReport[] reports) =>
        WriteJson(writer => Write(writer, decision, reports));

    public static void Print(EnsembleStatus status) => WriteJson(writer =>
    {
        var diagnosis = status.Diagnosis;
        writer.WriteStartObject();
        if (diagnosis.CanWrite is { } canWrite) writer.WriteBoolean("canWrite", canWrite);
        else writer.WriteNull("canWrite");
        writer.WriteString("reason", $"{diagnosis.Verdict}. {diagnosis.Detail}");
        writer.WriteStartArray("findings");
        foreach (var finding in diagnosis.Findings)
        {
            writer.WriteStartObject();
            writer.WriteString("kind", JsonNamingPolicy.CamelCase.ConvertName($"{finding.Kind}"));
            writer.WriteStartArray("servers");
            foreach (var server in finding.Servers) writer.WriteNumberValue(server);
            writer.WriteEndArray();
            writer.WriteString("text", $"{finding}");
            writer.WriteEndObject();
        }
        writer.WriteEndArray();
        writer.WritePropertyName("servers");
        Write(writer, status.Reports);
        writer.WriteEndObject();
    });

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
        if (report.Id is { } id) writer.WriteNumber("id", id);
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
