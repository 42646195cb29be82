using System.Text;
using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Scripts;

/// <summary>
/// What a chapter shows beside the messages between servers, which the product has the words for: rows of the journal,
/// and what came back to a client.
/// </summary>
internal static class ScriptText
{
    public static string Of(long zxid) => MessageText.Of(zxid);

    public static string Of(ServerRole role) => MessageText.Of(role);

    public static string Of(object message) =>
        message is IServerMessage said ? MessageText.Of(said) : message.GetType().Name;

    /// <summary>The zxid that a text stands for.</summary>
    public static long Zxid(string text) => text.Split('.') is [var epoch, var counter]
        ? Tree.Zxid.Of(int.Parse(epoch), uint.Parse(counter))
        : throw new FormatException($"'{text}' is no zxid: epoch and counter, as in 2.7.");

    /// <summary>A row of the journal.</summary>
    public static string Of(HistoryEvent row) => row switch
    {
        EpochAccepted accepted => $"accepted epoch {accepted.Epoch}",
        VoteChanged { Vote: VoteState.Held } => "has its vote",
        VoteChanged { Vote: VoteState.Begins } => "is to begin without those that are missing",
        VoteChanged => "has no vote",
        EpochEstablished established => $"current epoch {established.Epoch}",
        BatchAppended batch => MessageText.Of(batch.FirstZxid, batch.LastZxid, batch.Bytes.ToArray()),
        HistoryTruncated truncated => $"cut after {Of(truncated.KeepUpTo)}",
        HistoryReplaced replaced => $"replaced by the snapshot of {Of(replaced.Snapshot.Zxid)}",
        SnapshotTaken taken => $"snapshot of {Of(taken.Snapshot.Zxid)} taken",
    };

    /// <summary>What came back to a client.</summary>
    public static string Of(Reply reply) => reply switch
    {
        ErrorReply error => $"{error.Error}",
        CreatedReply created => $"created {created.Path}",
        StatReply stat => $"version {stat.Stat.Version}",
        DataReply data =>
            $"'{Encoding.UTF8.GetString(data.Data ?? []).Replace('\n', ' ')}' version {data.Stat.Version}",
        ChildrenReply children => $"[{string.Join(' ', children.Names)}]",
        SyncReply => "synced",
        DoneReply => "done",
        _ => reply.GetType().Name,
    };
}
