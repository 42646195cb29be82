using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Replica;

/// <summary>
/// Delivers a watch event before any reply that shows its change. When the replica applies a transaction, it first
/// queues the event for each watching connection, then the reply for the requester. Reads use the same mailbox, so
/// their results are queued after the event. Each connection gets its queue in order, in one message per batch, and
/// makes no direct reads while such a message is in flight.
/// </summary>
/// <remarks>
/// The session sorts replies into request order, and events overtake the replies that have to wait; see
/// <c>RequestQueue.Event</c>.
/// </remarks>
internal sealed partial class ReplicaActor
{
    private readonly Queue<Answer> _heldAnswers = new();
    private readonly List<Attachment> _noted = [];
    private readonly List<FiredWatch> _fired = [];
    private readonly Dictionary<string, IReadOnlyList<Acl>> _removedAcls = new(StringComparer.Ordinal);
    private readonly List<string> _overQuota = [];
    private bool _isRecovered;
    private bool _isServing;

    private void OnCommit(TxnBatch[] batches, LoggedTxn[]?[]? made)
    {
        // Direct reads must wait for this commit, because another server may have exposed it already.
        _published.Tree = null;
        var began = _metrics.Applying.Begin();
        var time = 0L;
        var edit = _tree.Edit(_removedAcls, _overQuota);
        for (var i = 0; i < batches.Length; i++)
        {
            var batch = batches[i];
            // A commit may be repeated after a synchronization, but none may be missing.
            if (batch.LastZxid <= edit.LastZxid) continue;
            if (batch.FirstZxid > edit.LastZxid && !Zxid.Follows(batch.FirstZxid, edit.LastZxid))
                throw new CommitGapException(edit.LastZxid, batch.FirstZxid);
            _changes.Add(batch);
            foreach (ref readonly var txn in (made?[i] ?? TxnCodec.Decode(batch)).AsSpan())
            {
                if (txn.Header.Zxid > edit.LastZxid) Apply(edit, txn, batch);
                time = txn.Header.Time;
            }
        }
        _tree = edit.Commit();
        _pins.Committed(batches, _tree);
        // Before any reply, so that a history query after a write finds that write.
        foreach (var archive in _archives) archive.Committed(batches, _tree);
        WarnOfSize();
        ReleaseAnswers();
        _metrics.Applying.End(began);
        if (time != 0 && _metrics.Propagation.IsWanted) MeasureFrom(time);
    }

    private void Apply(TreeEdit edit, in LoggedTxn txn, TxnBatch batch)
    {
        if (txn.Header.RequestId == 0 || txn.Body is OpenSessionTxn or CloseSessionTxn)
            _sessions?.Applying(txn, batch, edit.Glance(), _isServing);
        Reply? reply = null;
        if (txn.Header.RequestId != 0 && _attachments.TryGet(txn.Header.SessionId, txn.Header.RequestId, out var asker))
            ReadOvertaken(asker, txn.Header.RequestId, edit);
        else
            asker = null;
        if (asker is not null || RequestIds.IsTracked(txn.Header.RequestId))
            reply = edit.Apply(txn);
        else
            edit.ApplyUnanswered(txn);
        _results.Applied(txn, reply);
        if (_metrics.BytesWritten.IsWanted) MeasureWrite(txn.Body);
        var zxid = txn.Header.Zxid;
        _watches.Fire(txn, _fired);
        if (_fired.Count > 0) QueueEvents(edit, zxid);
        if (_removedAcls.Count > 0)
        {
            _changes.AddRemoved(zxid, _removedAcls);
            _removedAcls.Clear();
        }
        if (_overQuota.Count > 0) WarnOfQuotas();
        if (asker is not null && reply is not null)
        {
            Note(asker);
            asker.AddAnswer(txn.Header.RequestId, zxid, reply);
            ReadWaiting(asker, edit, _deferred.Budget);
        }
        if (txn.Body is OpenSessionTxn && txn.Header.RequestId != 0) _attachments.SetOwner(txn.Header.SessionId, txn.Header.RequestId);
        if (txn.Body is CloseSessionTxn closed)
        {
            QueueSessionEnd(txn.Header.SessionId);
            if (_isRecovered) _whenSessionEnds?.Invoke(txn.Header.SessionId, closed.Ephemerals);
        }
        while (_heldAnswers.TryPeek(out var answer) && answer.After <= zxid)
        {
            _heldAnswers.Dequeue();
            Release(answer, zxid, edit);
        }
    }

    /// <summary>
    /// Sends events to the connections that may read the znode. The others silently lose their watch.
    /// </summary>
    private void QueueEvents(TreeEdit edit, long zxid)
    {
        if (_metrics.ChangedWatches.Enabled) CountEvents();
        WatchEvent? before = null;
        IReadOnlyList<Acl>? acl = null;
        foreach (var fired in _fired)
        {
            if (!_attachments.TryGet((int)fired.Watcher, out var watcher)) continue;
            if (!ReferenceEquals(fired.Event, before)) acl = AclOf(fired.Event, edit);
            before = fired.Event;
            if (!AclRules.Permits(acl, Permissions.Read, watcher.Who, _denyOpen)) continue;
            Note(watcher);
            watcher.Add(0, zxid, fired.Event);
        }
        _fired.Clear();
    }

    /// <summary>The ACL of the znode in an event, null if open. For a deleted znode, the one that it had.</summary>
    private IReadOnlyList<Acl>? AclOf(WatchEvent fired, TreeEdit edit)
    {
        if (fired.Type != WatchEventType.NodeDeleted && edit.TryFind(fired.Path, out var znode)) return znode.Acl;
        return _removedAcls.GetValueOrDefault(fired.Path);
    }

    private void QueueSessionEnd(long sessionId)
    {
        for (var attachment = _attachments.OfSession(sessionId); attachment is not null; attachment = attachment.Next)
        {
            Note(attachment);
            attachment.Ended = true;
        }
    }

    private void ReleaseAnswers()
    {
        while (_heldAnswers.TryPeek(out var answer) && answer.After <= _tree.LastZxid)
        {
            _heldAnswers.Dequeue();
            Release(answer, _tree.LastZxid, null);
        }
    }

    private void Release(in Answer answer, long zxid, TreeEdit? edit)
    {
        if (!_attachments.TryGet(answer.SessionId, answer.RequestId, out var asker)) return;
        // An event that follows this answer must not be overtaken by an earlier read that shows its change.
        ReadWaiting(asker, edit, long.MaxValue);
        Note(asker);
        asker.AddAnswer(answer.RequestId, zxid, answer.Reply);
        ReadWaiting(asker, edit, _deferred.Budget);
    }

    /// <summary>
    /// Executes the reads whose write is answered, up to a budget, and defers the rest. To its client, a deferred read
    /// looks like one that arrived later.
    /// </summary>
    private void ReadWaiting(Attachment attachment, TreeEdit? edit, long budget)
    {
        while (attachment.TryPeekReady(out var read))
        {
            if (edit is not null && read.Operation is not (GetData or Exists))
                (_tree, edit) = (edit.Commit(), null);
            else if (edit is not null && edit.LastZxid != _tree.LastZxid)
                _tree = edit.Glance();
            if ((budget -= DeferredReads.CostOf(read.Operation, _tree)) < 0)
            {
                _deferred.Add(attachment);
                return;
            }
            attachment.TakeReady();
            Note(attachment);
            Read(attachment, read);
        }
    }

    /// <summary>
    /// Executes the reads before a write, which they must not see. They still wait if they were deferred, or if an
    /// election lost a sync's reply.
    /// </summary>
    private void ReadOvertaken(Attachment attachment, long write, TreeEdit edit)
    {
        if (attachment.IsSuspended) attachment.SetAnswered((uint)write - 1);
        ReadWaiting(attachment, edit, long.MaxValue);
    }

    private void Note(Attachment attachment)
    {
        if (attachment.Noted) return;
        attachment.Noted = true;
        _noted.Add(attachment);
    }

    private void Flush()
    {
        foreach (var attachment in _noted)
        {
            if (attachment.HasResults) attachment.Direct.Announce();
            if (attachment.Ended) attachment.Direct.Announce();
        }
        // The tree is published before any change is reported, so that the next read sees it.
        _published.Tree = _tree;
        foreach (var attachment in _noted)
        {
            attachment.Noted = false;
            var results = attachment.TakeResults();
            if (results.Length > 0) attachment.Session.Tell(new SessionResults(results), Self);
            if (attachment.Ended) attachment.Session.Tell(new SessionEnded(), Self);
        }
        _noted.Clear();
    }
}
