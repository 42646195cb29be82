using System.Globalization;
using System.Text;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Sessions;

/// <summary>
/// Logs who changed what and from where: one line per change, with the fields of ZooKeeper's audit log.
/// </summary>
/// <param name="log">The log to write to.</param>
internal sealed class AuditLog(ILoggingAdapter log)
{
    /// <summary>Logs a write request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="reply">The reply; null if the client disconnected before it.</param>
    /// <param name="session">The client's session.</param>
    /// <param name="who">The client's identities.</param>
    /// <param name="remote">Its address and port, or the path of its actor.</param>
    public void LogWrite(WriteRequest request, Reply? reply, long session, Identities who, string remote)
    {
        if (request is Multi multi && reply is MultiReply { Error: ZabError.Ok } replies)
        {
            for (var i = 0; i < multi.Operations.Count; i++)
                LogWrite(multi.Operations[i], replies.Results[i], session, who, remote);
            return;
        }

        if (Describe(request, reply) is not (var operation, var path, var kind, var acl))
            return;
        var line = new StringBuilder();
        Add(line, "session", string.Create(CultureInfo.InvariantCulture, $"0x{session:x}"));
        Add(line, "user", string.Join(',', DigestId.WithoutSecrets(who).Select(static identity => identity.Id)));
        Add(line, "ip", remote.Contains("://", StringComparison.Ordinal) ? remote : remote[..Math.Max(0, remote.LastIndexOf(':'))]);
        Add(line, "operation", operation);
        Add(line, "znode", path);
        Add(line, "znode_type", kind);
        Add(line, "acl", acl);
        Add(line, "result", reply switch
        {
            null => "invoked",
            ErrorReply { Error: not ZabError.Ok } or MultiReply { Error: not ZabError.Ok } => "failure",
            _ => "success",
        });
        log.Info("{0}", line);
    }

    /// <summary>
    /// Logs the ephemeral znodes deleted at the end of a session. No single server caused that, so every server logs
    /// it.
    /// </summary>
    /// <param name="session">The session.</param>
    /// <param name="ephemerals">Their paths.</param>
    public void TellEnd(long session, string[] ephemerals)
    {
        foreach (var path in ephemerals)
        {
            var line = new StringBuilder();
            Add(line, "session", string.Create(CultureInfo.InvariantCulture, $"0x{session:x}"));
            Add(line, "user", Environment.UserName);
            Add(line, "operation", "ephemeralZNodeDeletionOnSessionCloseOrExpire");
            Add(line, "znode", path);
            Add(line, "result", "success");
            log.Info("{0}", line);
        }
    }

    private static (string Operation, string Path, string Kind, string Acl)? Describe(WriteRequest request, Reply? reply) =>
        request switch
        {
            Create create => ("create", (reply as CreatedReply)?.Path ?? create.Path, NameOf(create.Mode), ""),
            Delete delete => ("delete", delete.Path, "", ""),
            SetData set => ("setData", set.Path, "", ""),
            SetAcl set => ("setAcl", set.Path, "", string.Join(',', set.Acl.Select(TextOf))),
            Multi => ("multiOperation", "", "", ""),
            Reconfigure => ("reconfig", "", "", ""),
            TransferLeadership => ("transferLeadership", "", "", ""),
            _ => null,
        };

    // Control characters are removed, because a tab or line break would forge a field or an entry.
    private static void Add(StringBuilder line, string name, string value)
    {
        if (value.Length == 0)
            return;
        if (line.Length > 0)
            line.Append('\t');
        line.Append(name).Append('=').Append(string.Concat(value.Where(static c => !char.IsControl(c))));
    }

    private static string NameOf(CreateMode mode) => mode switch
    {
        CreateMode.Persistent => "persistent",
        CreateMode.Ephemeral => "ephemeral",
        CreateMode.PersistentSequential => "persistent_sequential",
        CreateMode.EphemeralSequential => "ephemeral_sequential",
        CreateMode.Container => "container",
        CreateMode.PersistentWithTtl => "persistent_with_ttl",
        _ => "persistent_sequential_with_ttl",
    };

    // A digest id contains a password hash, which must not be logged.
    private static string TextOf(Acl entry)
    {
        var id = entry.Scheme == Identities.Digest ? entry.Id.Split(':')[0] : entry.Id;
        var letters = string.Concat("cdrwa".Where(letter => entry.Permissions.HasFlag(letter switch
        {
            'c' => Permissions.Create,
            'd' => Permissions.Delete,
            'r' => Permissions.Read,
            'w' => Permissions.Write,
            _ => Permissions.Admin,
        })));
        return $"{entry.Scheme}:{id}:{letters}";
    }
}
