namespace Akka.Zab.Client.Recipes;

/// <summary>Reads and writes the record of a scheduled job, during one term of leadership.</summary>
internal sealed class JobStore(ZabClient zab, string path, Hold lead, RetryPolicy retries)
{
    private readonly string _recordPath = Paths.Child(path, JobRecord.Znode);
    private int? _version;

    /// <summary>Returns the ensemble's time. This is a write, so a read that follows it is current.</summary>
    public async Task<DateTimeOffset> GetTimeAsync(CancellationToken cancellationToken)
    {
        var stat = await zab.SetDataAsync(Paths.Child(path, JobRecord.Election), [], -1, cancellationToken)
            .ConfigureAwait(false);
        return DateTimeOffset.FromUnixTimeMilliseconds(stat.ModifiedTime);
    }

    /// <summary>Returns null for a new job.</summary>
    /// <exception cref="InvalidDataException">The znode has other data.</exception>
    public async Task<JobRecord?> ReadAsync(CancellationToken cancellationToken)
    {
        var read = await zab.TryReadAsync<DataReply>(new GetData(_recordPath), cancellationToken).ConfigureAwait(false);
        _version = read?.Stat.Version;
        return read is null ? null : JobRecord.Parse(read.Data) ?? throw new InvalidDataException(
            $"{_recordPath} is not the record of a scheduled job. Restore it, or delete it to start again.");
    }

    /// <summary>Replaces the record that was last read or written; false if it has changed since.</summary>
    public Task<bool> TryWriteAsync(JobRecord record)
    {
        WriteRequest write = _version is { } version
            ? new SetData(_recordPath, record.ToBytes(), version)
            : new Create(_recordPath, record.ToBytes(), zab.DefaultAcl, CreateMode.Persistent);
        // Only a start needs the leadership. An outcome is valid until a successor has changed the version.
        WriteRequest[] operations =
            record.Last?.State == RunState.Running ? [new Check(lead.Path, -1), write] : [write];
        var attempts = 0;
        // The version makes a second attempt safe.
        return new SessionSource(zab).RetryAsync(async _ =>
        {
            var mayBeApplied = attempts++ > 0;
            try
            {
                await zab.MultiAsync(operations).ConfigureAwait(false);
                _version = _version + 1 ?? 0;
                return true;
            }
            catch (ZabException e) when (e.Error is ZabError.BadVersion or ZabError.NodeExists or ZabError.NoNode)
            {
                return mayBeApplied && await ReadAsync(CancellationToken.None).ConfigureAwait(false) == record;
            }
        }, retries, CancellationToken.None);
    }
}
