using System.Text;
using System.Text.Json;
using Akka.Zab.Admin.Znodes;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Server.Cli.Znodes;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Inspection;

/// <summary>Formats transactions as text and as JSON. Session passwords and the password hashes of ACLs are left out.</summary>
internal static class TransactionPrint
{
    /// <summary>One line. The mark precedes everything that a client has chosen, so that no path or value can imitate it.</summary>
    public static string Text(LoggedTxn txn, TxnAuthor? author, bool isCommitted) =>
        $"{Zxid.Text(txn.Header.Zxid)} {ReadCommands.Time(txn.Header.Time)} session 0x{txn.Header.SessionId:x} "
        + (isCommitted ? "" : "UNCOMMITTED ") + Text(author) + Text(txn.Body);

    public static void Write(Utf8JsonWriter writer, LoggedTxn txn, TxnAuthor? author, bool isCommitted)
    {
        writer.WriteStartObject();
        writer.WriteString("zxid", Zxid.Text(txn.Header.Zxid));
        writer.WriteString("time", DateTimeOffset.FromUnixTimeMilliseconds(txn.Header.Time));
        writer.WriteString("session", $"0x{txn.Header.SessionId:x}");
        writer.WriteString("address", author?.Address);
        ZnodePrint.Write(writer, "identities", author?.Identities ?? []);
        writer.WriteBoolean("committed", isCommitted);
        Add(writer, txn.Body);
        writer.WriteEndObject();
    }

    private static string Operation(Txn txn) => txn switch
    {
        CreateTxn => "create",
        DeleteTxn => "delete",
        SetDataTxn => "setData",
        SetAclTxn => "setAcl",
        SetSequenceTxn => "raiseSequence",
        CheckTxn => "check",
        MultiTxn => "multi",
        OpenSessionTxn => "createSession",
        CloseSessionTxn => "closeSession",
        ReconfigTxn => "reconfig",
        RefusalTxn => "error",
        ReadmitTxn => "readmit",
    };

    // Identities are quoted, because a client chooses them and they may contain spaces.
    private static string Text(TxnAuthor? author) =>
        (author?.Address is { } address ? $"from {TerminalText.Escape(address)} " : "")
        + (author is { Identities.Count: > 0 }
            ? $"as {string.Join(',', author.Identities.Select(static name => $"\"{TerminalText.Escape(name)}\""))} "
            : "");

    private static string Text(Txn txn) => Operation(txn) + txn switch
    {
        CreateTxn create => $" {TerminalText.Escape(create.Path)} {TerminalText.Preview(create.Data)}"
            + (create.EphemeralOwner == 0 ? "" : " ephemeral")
            + (AclRules.IsOpen(create.Acl) ? "" : $" acl {Text(create.Acl)}"),
        DeleteTxn delete => $" {TerminalText.Escape(delete.Path)}",
        SetDataTxn set => $" {TerminalText.Escape(set.Path)} {TerminalText.Preview(set.Data)} version {set.Version}",
        SetAclTxn set => $" {TerminalText.Escape(set.Path)} {Text(set.Acl)}",
        SetSequenceTxn set => $" {TerminalText.Escape(set.Path)} to {set.Creations}",
        MultiTxn multi => $" {string.Join("; ", multi.Parts.Select(Text))}",
        RefusalTxn refusal => $" {refusal.Error}",
        OpenSessionTxn open => $" timeout {open.TimeoutMs} ms",
        CloseSessionTxn { Ephemerals.Length: > 0 } close => $" deletes {string.Join(", ", close.Ephemerals.Select(TerminalText.Escape))}",
        ReconfigTxn reconfig => $" {TerminalText.Quote(Encoding.UTF8.GetString(reconfig.Config))}",
        CloseSessionTxn or CheckTxn or ReadmitTxn => "",
    };

    private static string Text(IReadOnlyList<Acl> acl) =>
        string.Join(", ", acl.Select(static entry => TerminalText.Escape(ZnodePrint.Entry(entry))));

    private static void Add(Utf8JsonWriter writer, Txn txn)
    {
        writer.WriteString("operation", Operation(txn));
        switch (txn)
        {
            case CreateTxn create:
                writer.WriteString("path", create.Path);
                ZnodeJson.Add(writer, create.Data);
                writer.WriteBoolean("ephemeral", create.EphemeralOwner != 0);
                ZnodePrint.Write(writer, "acl", create.Acl.Select(ZnodePrint.Entry));
                break;
            case DeleteTxn delete:
                writer.WriteString("path", delete.Path);
                break;
            case SetDataTxn set:
                writer.WriteString("path", set.Path);
                ZnodeJson.Add(writer, set.Data);
                writer.WriteNumber("version", set.Version);
                break;
            case SetAclTxn set:
                writer.WriteString("path", set.Path);
                ZnodePrint.Write(writer, "acl", set.Acl.Select(ZnodePrint.Entry));
                break;
            case SetSequenceTxn set:
                writer.WriteString("path", set.Path);
                writer.WriteNumber("next", set.Creations);
                break;
            case MultiTxn multi:
                writer.WriteStartArray("operations");
                foreach (var part in multi.Parts)
                {
                    writer.WriteStartObject();
                    Add(writer, part);
                    writer.WriteEndObject();
                }
                writer.WriteEndArray();
                break;
            case RefusalTxn refusal:
                writer.WriteString("error", refusal.Error.ToString());
                break;
            case OpenSessionTxn open:
                writer.WriteNumber("timeoutMs", open.TimeoutMs);
                break;
            case CloseSessionTxn close:
                ZnodePrint.Write(writer, "deleted", close.Ephemerals);
                break;
            case ReconfigTxn reconfig:
                ZnodeJson.Add(writer, reconfig.Config);
                break;
        }
    }
}
