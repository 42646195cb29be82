using System.Text.Json;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Server.Cli.Znodes;

namespace Akka.Zab.Server.Cli.History;

/// <summary>Formats the plan of an undo.</summary>
internal static class UndoPrint
{
    /// <summary>One line for each znode, and then the totals. Of a refused plan, only the conflicts are shown.</summary>
    public static IEnumerable<string> Preview(UndoPlan plan)
    {
        if (plan.Conflicts.Count > 0) return plan.Conflicts.Select(note => Row("conflict", note.Path, note.Message));
        var totals = plan.Steps.CountBy(Verb).Append(KeyValuePair.Create("skip", plan.Skipped.Count))
            .Where(static total => total.Value > 0);
        return
        [
            .. Grants(plan),
            .. plan.Steps.Select(step => Row(Verb(step), step.Path, Detail(step))),
            .. plan.Skipped.Select(note => Row("skip", note.Path, note.Message)),
            .. Warnings(plan),
            plan.TransactionCount == 0
                ? "There is nothing to undo."
                : $"In {HistoryPrint.Count(plan.TransactionCount, "transaction")}: "
                    + $"{string.Join(", ", totals.Select(static total => $"{total.Key} {total.Value}"))}.",
        ];
    }

    /// <summary>One line for each znode on which clients gain permissions.</summary>
    public static IEnumerable<string> Grants(UndoPlan plan) =>
        from step in plan.Steps
        where step.Grants != Permissions.None
        select Row("grant", step.Path, UndoGrants.Describe(step.Grants));

    public static IEnumerable<string> Warnings(UndoPlan plan) =>
        plan.Warnings.Select(static note => Row("warning", note.Path, note.Message));

    /// <summary>Says why a plan is refused, and what to do about each kind of conflict.</summary>
    public static string Refusal(UndoPlan plan) => string.Join(' ', plan.Conflicts.Select(static note => note.Reason switch
    {
        UndoReason.CreatedSince => "To keep the znodes that were created later, add --keep-new; to delete them, --delete-new.",
        UndoReason.Hidden => "Log in with --auth or --sasl, for example as the superuser.",
        UndoReason.Ephemeral => "Ephemeral znodes are never replaced; wait until their sessions have ended.",
        _ => "To undo the later changes too, use zab undo PATH --to TIME|ZXID.",
    }).Distinct().Prepend($"Nothing was changed, because of {HistoryPrint.Count(plan.Conflicts.Count, "conflict")}."));

    public static void Write(Utf8JsonWriter writer, UndoPlan plan, bool isApplied)
    {
        writer.WriteStartObject();
        writer.WriteBoolean("applied", isApplied);
        writer.WriteString("zone", TimeZoneInfo.Local.Id);
        HistoryPrint.Write(writer, "to", plan.To);
        writer.WriteNumber("transactions", plan.TransactionCount);
        HistoryPrint.Write(writer, "steps", plan.Steps, step =>
        {
            writer.WriteString("path", step.Path);
            ZnodePrint.Write(writer, "actions", HistoryPrint.Names(step.Actions));
            writer.WriteString("grants", PermissionText.Format(step.Grants));
        });
        foreach (var (name, notes) in new[] { ("conflicts", plan.Conflicts), ("skipped", plan.Skipped), ("warnings", plan.Warnings) })
        {
            HistoryPrint.Write(writer, name, notes, note =>
            {
                writer.WriteString("path", note.Path);
                writer.WriteString("reason", HistoryPrint.Names(note.Reason).Single());
                writer.WriteString("message", note.Message);
                if (note.Zxid is { } zxid) writer.WriteString("zxid", HistoryPrint.Zxid(zxid));
            });
        }
        writer.WriteEndObject();
    }

    private static string Row(string verb, string path, string detail) =>
        TerminalText.Escape($"{verb,-8}  {path}  {detail}".TrimEnd());

    private static string Verb(UndoStep step) => (step.Actions & (UndoActions.Create | UndoActions.Delete)) switch
    {
        UndoActions.Create => "create",
        UndoActions.Delete => "delete",
        UndoActions.None => "set",
        _ => "replace",
    };

    private static string Detail(UndoStep step) => string.Join("; ", new[]
    {
        step is { Current: { } now, Restored: { } then }
            ? HistoryPrint.Change(
                now, then, (step.Actions & (UndoActions.SetData | UndoActions.Create)) != 0,
                step.Actions.HasFlag(UndoActions.SetAcl))
            : TerminalText.Preview((step.Restored ?? step.Current)!.Data),
        step.Actions.HasFlag(UndoActions.Create) ? Type(step.Restored!) : "",
        step.Current is { Stat: var stat } && (step.Actions & (UndoActions.SetData | UndoActions.Delete)) != 0
            ? $"last written by zxid {HistoryPrint.Zxid(stat.ModifiedZxid)}"
            : "",
        step.Actions.HasFlag(UndoActions.AdvanceCounter) ? $"sequence counter {step.Counters.Sequence}" : "",
    }.Where(static part => part.Length > 0));

    private static string Type(PastZnode znode) =>
        znode.TimeToLive is { } ttl ? $"TTL {(long)ttl.TotalMilliseconds} ms" : znode.Mode == CreateMode.Container ? "container" : "";
}
