using System.Globalization;

namespace Akka.Zab.History;

/// <summary>What an operator has decided with <c>zab begin</c> or <c>zab restore</c>.</summary>
/// <param name="Epoch">The last epoch that the command skipped.</param>
/// <param name="IsRestore">True for <c>zab restore</c>.</param>
/// <param name="IsAlone">True if the command's settings made this server the only voter.</param>
/// <param name="Restored">The data that the recovery must use; null if the latest transaction log may win.</param>
internal sealed record RecoveryCommand(int Epoch, bool IsRestore, bool IsAlone, RestoredData? Restored = null)
{
    private const string Prefix = "recovery", ChosenSuffix = ".chosen";

    /// <summary>True if the operator has chosen the sequence jump, so that the recovery must not add its own.</summary>
    public bool KeepsSequences { get; init; }

    /// <summary>Such as <c>recovery.63590400.restore.members.9f3c21.63590400</c>.</summary>
    public string FileName => string.Create(
        CultureInfo.InvariantCulture,
        $"{Prefix}.{Epoch}.{(IsRestore ? "restore" : "begin")}.{(IsAlone ? "alone" : "members")}")
        + (Restored is { } data
            ? string.Create(CultureInfo.InvariantCulture, $".{data.Fingerprint:x6}.{data.Time}") : "")
        + (KeepsSequences ? ChosenSuffix : "");

    /// <summary>Reads a <see cref="FileName"/>; returns null for the name of another file.</summary>
    public static RecoveryCommand? Parse(string name)
    {
        var isChosen = name.EndsWith(ChosenSuffix, StringComparison.Ordinal);
        var parts = (isChosen ? name[..^ChosenSuffix.Length] : name).Split('.');
        if (parts is not [Prefix, var skipped, var verb, var members, .. var rest]
            || !int.TryParse(skipped, CultureInfo.InvariantCulture, out var epoch))
        {
            return null;
        }

        var restored = rest is [var hash, var seconds]
            && int.TryParse(hash, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var fingerprint)
            && int.TryParse(seconds, CultureInfo.InvariantCulture, out var time)
                ? new RestoredData(fingerprint, time) : null;
        var command = new RecoveryCommand(epoch, verb == "restore", members == "alone", restored)
        {
            KeepsSequences = isChosen,
        };
        return command.FileName == name ? command : null;
    }
}
