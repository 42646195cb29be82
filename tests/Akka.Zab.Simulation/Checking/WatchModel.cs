using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Checking;

/// <summary>The watches of one connection, and the events that the committed transactions owe them.</summary>
/// <param name="history">Everything that was committed.</param>
/// <param name="passed">How many transactions precede the watches.</param>
internal sealed class WatchModel(CommittedHistory history, int passed = 0)
{
    private readonly HashSet<string> _data = [];
    private readonly HashSet<string> _children = [];
    private readonly HashSet<string> _persistent = [];
    private readonly HashSet<string> _recursive = [];

    /// <summary>The events that are due and have not arrived.</summary>
    public Queue<WatchEvent> Expected { get; } = new();

    /// <summary>How many transactions the watches have seen.</summary>
    public int Passed { get; private set; } = passed;

    public bool HasPersistent => _persistent.Count + _recursive.Count > 0;

    /// <summary>Adds the watch of an answered request, if it has set one.</summary>
    public void Register(Request request, Reply reply)
    {
        switch (request)
        {
            case GetData { Watch: true } read when reply is DataReply:
                _data.Add(read.Path);
                break;
            case Exists { Watch: true } read when reply is StatReply or ErrorReply { Error: ZabError.NoNode }:
                _data.Add(read.Path);
                break;
            case GetChildren { Watch: true } read when reply is ChildrenReply:
                _children.Add(read.Path);
                break;
            case AddWatch add when reply is DoneReply:
                Add(add.Path, add.Mode);
                break;
            case ResumeWatch resume when reply is DoneReply:
                Add(resume.Path, resume.Mode);
                break;
        }
    }

    public void Add(string path, AddWatchMode mode) =>
        (mode == AddWatchMode.Persistent ? _persistent : _recursive).Add(path);

    /// <summary>Fires the watches for all transactions up to this count.</summary>
    public void Pass(int count)
    {
        for (; Passed < count; Passed++)
        {
            var txn = history.Txn(Passed + 1).Txn;
            Fire(txn.Header.Zxid, txn.Body);
        }
    }

    /// <summary>Takes an event that has arrived; false if it is not the next that is due.</summary>
    public bool TryTake(WatchEvent arrived)
    {
        Pass(history.IndexOf(arrived.Zxid));
        return Expected.TryPeek(out var next) && next == arrived && Expected.TryDequeue(out _);
    }

    private void Fire(long zxid, Txn body)
    {
        switch (body)
        {
            case SetDataTxn set:
                Changed(WatchEventType.NodeDataChanged, set.Path, _data.Remove(set.Path));
                break;
            case ReconfigTxn:
                Changed(WatchEventType.NodeDataChanged, PathRules.Config, _data.Remove(PathRules.Config));
                break;
            case CreateTxn create:
                Changed(WatchEventType.NodeCreated, create.Path, _data.Remove(create.Path));
                ChildChanged(create.Path);
                break;
            case DeleteTxn delete:
                Deleted(delete.Path);
                break;
            case CloseSessionTxn close:
                foreach (var path in close.Ephemerals)
                    Deleted(path);
                break;
            case MultiTxn multi:
                foreach (var part in multi.Parts)
                    Fire(zxid, part);
                break;
        }

        void Deleted(string path)
        {
            Changed(WatchEventType.NodeDeleted, path, _data.Remove(path) | _children.Remove(path));
            ChildChanged(path);
        }

        void Changed(WatchEventType type, string path, bool hadOneShot)
        {
            if (hadOneShot || _persistent.Contains(path) || IsCoveredRecursively(path))
                Expected.Enqueue(new WatchEvent(type, path, zxid));
        }

        void ChildChanged(string child)
        {
            var parent = TreeModel.ParentOf(child);
            if (_children.Remove(parent) || _persistent.Contains(parent))
                Expected.Enqueue(new WatchEvent(WatchEventType.NodeChildrenChanged, parent, zxid));
        }
    }

    private bool IsCoveredRecursively(string path) => _recursive.Count > 0
        && (_recursive.Contains(path) || (path != "/" && IsCoveredRecursively(TreeModel.ParentOf(path))));
}
