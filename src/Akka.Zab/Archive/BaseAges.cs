using Akka.Zab.Tree;

namespace Akka.Zab.Archive;

/// <summary>
/// The ages of an archive's bases, counted by the monotonic clock while the server runs. By the wall clock, a step
/// forward would expire them all, and across a restart such a step cannot be told from downtime.
/// </summary>
internal sealed class BaseAges(string folder, TimeProvider time)
{
    private readonly string path = Path.Combine(folder, "ages");
    private Dictionary<string, TimeSpan>? ages;
    private long countedAt = time.GetTimestamp();

    /// <summary>Returns the age of each base, and forgets all others.</summary>
    /// <param name="bases">The bases, oldest first.</param>
    public TimeSpan[] Of(ArchiveFile[] bases)
    {
        var (known, now) = (ages ?? Load(), time.GetTimestamp());
        var elapsed = time.GetElapsedTime(countedAt, now);
        // Without a record, as in release 0.3, the names date the bases relative to the newest one.
        var newest = bases.TakeLast(1).Select(static file => file.Time).Append(time.GetUtcNow()).Min();
        (ages, countedAt) = ([], now);
        return Array.ConvertAll(bases, file => ages[KeyOf(file)] =
            known.TryGetValue(KeyOf(file), out var age) ? age + elapsed
            : known.Count == 0 && file.Time < newest ? newest - file.Time
            : TimeSpan.Zero);
    }

    public void Save()
    {
        try
        {
            StateFile.Write(path, syncs: false, writer =>
            {
                foreach (var (key, age) in ages ?? [])
                {
                    writer.String(key);
                    writer.Int64(age.Ticks);
                }
            });
        }
        catch (IOException)
        {
            // Retention must work on a full disk. Outdated ages only keep bases longer.
        }
    }

    private string KeyOf(ArchiveFile file) => Path.GetRelativePath(folder, file.Path);

    private Dictionary<string, TimeSpan> Load()
    {
        var stored = new Dictionary<string, TimeSpan>();
        for (var reader = new ByteReader(StateFile.Read(path), path); reader.Remaining > 0;)
            stored[reader.StringNotNull()] = TimeSpan.FromTicks(reader.Int64());
        return stored;
    }
}
