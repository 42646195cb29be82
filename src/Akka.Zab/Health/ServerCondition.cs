using Akka.Zab.Client.Remoting;
using Akka.Zab.Protocol;

namespace Akka.Zab.Health;

/// <summary>The state of a server's backups, certificates and files, which can be bad while it serves.</summary>
internal sealed record ServerCondition
{
    /// <summary>Titles that other servers compare, so they must not change.</summary>
    public const string BackupsFailing = "Backups are failing", BackupsOutdated = "Backups are out of date";

    /// <inheritdoc cref="BackupsFailing"/>
    public const string DataDeleted = "The data files were deleted", RuntimeReplaced = "The .NET runtime was replaced";

    /// <inheritdoc cref="BackupsFailing"/>
    public const string Moved = "Stored member addresses are not contacted";

    /// <inheritdoc cref="BackupsFailing"/>
    public const string DataInMemory = "The data folder is in memory";

    /// <summary>The environment variable that accepts such a folder.</summary>
    public const string InMemorySwitch = "ZAB_DATA_IN_MEMORY";

    private const int MaxReasonLength = 400;

    /// <summary>Extra time for writing a backup, which matters with a short period.</summary>
    private static readonly TimeSpan _grace = TimeSpan.FromSeconds(10);

    /// <summary>Why scheduled backups cannot be written; null if they can, or are off.</summary>
    public string? BackupFailure { get; init; }

    /// <summary>The same for the history.</summary>
    public string? HistoryFailure { get; init; }

    /// <summary>When the backups were last current, or else the server's start; null if they are off.</summary>
    public DateTimeOffset? BackedUp { get; init; }

    public TimeSpan BackupPeriod { get; init; }

    public IReadOnlyList<(string Port, DateTime Expiry)> Certificates { get; init; } = [];

    public IReadOnlyList<(string Port, DateTime Expiry)> Authorities { get; init; } = [];

    public IReadOnlyList<(string Port, string Reason)> RefusedRenewals { get; init; } = [];

    /// <summary>The folder with the files that a repair has set aside; null if there is none.</summary>
    public string? DamagedFiles { get; init; }

    /// <summary>The evidence that ZooKeeper has run since a move; null if there is none.</summary>
    public string? FormerZooKeeper { get; init; }

    /// <summary>The members' addresses that this server does not contact; empty if there are none.</summary>
    public string FormerAddresses { get; init; } = "";

    /// <summary>Says what to do about a warning, of which other servers know only the title.</summary>
    public static string AdviceFor(string title) => title switch
    {
        DataDeleted => "A restart loses the journal and the tree there, so first save the data with zab backup FILE. "
            + "In an ensemble, then restart one server at a time, and let it catch up. A single server refuses writes "
            + "meanwhile. After the backup, stop it, move its data folder away, run zab restore FILE --config "
            + "SETTINGS, and start it.",
        RuntimeReplaced => "The old version is still running. Restart one server at a time to use the new one.",
        DataInMemory => "Stop one server at a time, move its data folder to a disk, and set akka.zab.data-dir, or "
            + $"dataDir in a zoo.cfg. If the data may be lost, set the environment variable {InMemorySwitch}=on.",
        Moved => "The settings name other addresses, so the data may be a copy of an ensemble that still runs at "
            + "those. A copy needs no action. If servers have moved, run zab members add with the new address of each. "
            + "If a member has not moved, list it in akka.zab.members of all that have, and restart them in turn. "
            + "Never add an original's address to a copy with the same secret, because that joins them.",
        _ => "The console and the server's log have the details.",
    };

    /// <summary>Lists what needs attention. The texts name fixed times, so that they do not move the page.</summary>
    public IEnumerable<ServerWarning> Warnings(DateTimeOffset now)
    {
        if (FormerZooKeeper is not null)
            yield return new("ZooKeeper has run since the move", FormerZooKeeper, IsUrgent: true);
        if (FormerAddresses.Length > 0) yield return new(Moved, $"{Reason(FormerAddresses)}. {AdviceFor(Moved)}");
        if (BackupFailure is not null)
        {
            yield return new(BackupsFailing, Reason(BackupFailure), IsUrgent: true);
        }
        else if (BackedUp is { } last && now - last > (BackupPeriod * 1.5) + _grace)
        {
            yield return new(
                BackupsOutdated,
                $"There has been no current backup since {Display.Time(last, now)}, and one is due every "
                + $"{Display.Duration(BackupPeriod)}. Check that the server is in the quorum, and read its log.");
        }
        if (HistoryFailure is not null) yield return new("The history cannot be written", Reason(HistoryFailure));
        foreach (var (when, detail, isOver) in Expiring(Certificates, now))
            yield return new($"The certificate {when}", $"{detail} Replace its file; no restart is needed.", isOver);
        foreach (var (when, detail, _) in Expiring(Authorities, now))
            yield return new($"A trusted CA {when}", $"{detail} Replace it, or remove it if it is unused.");
        foreach (var ports in RefusedRenewals.GroupBy(static one => one.Reason, static one => one.Port))
        {
            yield return new(
                "A new certificate was refused", $"The old one stays on {Named(ports)}. {Reason(ports.Key)}");
        }
        if (DamagedFiles is not null)
        {
            yield return new(
                "Damaged files needed a repair",
                $"They are kept in {DamagedFiles}. Check the disk. Once you know that the ensemble has its data, "
                + "delete that folder to clear this warning.");
        }
    }

    private static IEnumerable<(string When, string Detail, bool IsOver)> Expiring(
        IEnumerable<(string Port, DateTime Expiry)> all, DateTimeOffset now) =>
        from one in all
        group one.Port by one.Expiry into ports
        let left = ports.Key - now
        where left < CertificateRules.ExpiryWarning
        orderby left
        select (
            left < TimeSpan.Zero ? "has expired" : $"expires in {CertificateRules.Days(left)}",
            $"It is used on {Named(ports)}, and valid until {CertificateRules.Text(ports.Key)}.",
            left < TimeSpan.Zero);

    private static string Named(IEnumerable<string> ports)
    {
        string[] names = [.. ports.Order(StringComparer.Ordinal).Select(static port => port == "http" ? "HTTP" : port)];
        return $"the {Display.List(names)} port{(names.Length == 1 ? "" : "s")}";
    }

    private static string Reason(string text) => Display.Shorten(text, MaxReasonLength);
}
