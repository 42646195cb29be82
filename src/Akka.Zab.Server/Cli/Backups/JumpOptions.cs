using System.CommandLine;
using Akka.Zab.Offline;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli;

/// <summary>A line about the effect of a jump.</summary>
internal sealed record JumpNote(string Text, bool IsWarning = false)
{
    public override string ToString() => IsWarning ? $"warning: {Text}" : Text;
}

/// <summary>The options of <c>zab restore</c> and <c>zab begin</c> that skip ahead of lost transactions.</summary>
internal sealed class JumpOptions
{
    private readonly Option<int?> _epochs = Count(
        "--epoch-jump",
        "Skip N epochs, so that zxids (fencing tokens, ZabIds) stay above those of the lost transactions. "
        + "Each election used one epoch. "
        + "By default the epoch is the number of seconds since 2025, which also exceeds earlier restores.");

    private readonly Option<int?> _sequenceNumbers = Count(
        "--sequence-jump",
        "Skip N sequence numbers below every znode, so that sequential znodes do not repeat lost names. "
        + "By default, each znode that has had a child skips a million or more, by the age of the data. 0 skips none.");

    public Option[] Options => [_epochs, _sequenceNumbers];

    public Jump Read(ParseResult parsed) => new(parsed.GetValue(_epochs), parsed.GetValue(_sequenceNumbers));

    /// <summary>Says what the jump protects and what it does not.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="skipped">The last epoch that is skipped.</param>
    public IEnumerable<JumpNote> Notes(ParseResult parsed, int skipped)
    {
        var jump = Read(parsed);
        var start = $"{Zxid.Text(Zxid.Of(skipped + 1, 0))} (epoch {skipped + 1})";
        yield return jump.Epochs == 0
            ? new($"no epochs were skipped. Zxids, and so fencing tokens and ZabIds, start at {start}, "
                + "and may repeat those of the lost transactions.", IsWarning: true)
            : new($"Zxids, and so fencing tokens and ZabIds, continue above {start}.");
        if (jump.Epochs > 0)
        {
            yield return new("They exceed those of the lost transactions only if the ensemble has used "
                + $"at most {jump.Epochs} more epochs than this data.");
        }
        if (jump.Epochs is null && EpochClock.Doubt(skipped, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()) is { } why)
        {
            yield return new($"{why} If this backup was restored before, start over with a larger --epoch-jump than "
                + "the last time.", IsWarning: true);
        }
        yield return new(jump.SequenceNumbers switch
        {
            null => "Sequence numbers skip a million or more below each znode that has had a child.",
            0 => "Sequential znodes may repeat the names of lost ones.",
            var numbers => $"Sequence numbers skip {numbers} below every znode.",
        });
    }

    public static Option<int?> Count(string name, string description)
    {
        var option = new Option<int?>(name) { Description = description, HelpName = "N" };
        option.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var text }] && !(int.TryParse(text, out var count) && count >= 0))
                result.AddError($"{name} must be a whole number from 0 to {int.MaxValue}, not '{text}'.");
        });
        return option;
    }
}
