namespace Akka.Zab.Server.Configuration.Hocon;

/// <summary>One setting or section as it is written.</summary>
/// <param name="Path">Its key, cut at the dots.</param>
/// <param name="Value">What it is set to.</param>
/// <param name="IsAppended">Whether the value is a further element of a list: <c>+=</c>.</param>
/// <param name="Location">Where the key stands.</param>
internal sealed record MemberSyntax(IReadOnlyList<string> Path, ValueSyntax Value, bool IsAppended, Location Location);

/// <summary>A value: its pieces follow each other on a line and make one text, one list or one section.</summary>
internal sealed record ValueSyntax(Location Location, IReadOnlyList<PieceSyntax> Pieces);

internal abstract record PieceSyntax(Location Location);

/// <summary>A text; blanks between two pieces are one, too.</summary>
internal sealed record TextPiece(Location Location, string Text, bool IsQuoted) : PieceSyntax(Location)
{
    public bool IsBlank => !IsQuoted && Text == " ";
}

/// <summary><c>${path}</c>: another setting, or a variable of the environment.</summary>
/// <param name="Location">Where it stands.</param>
/// <param name="Name">What stands between the braces.</param>
/// <param name="Path">The same, cut at the dots.</param>
/// <param name="IsOptional">Whether it may stand for nothing.</param>
/// <param name="Within">The section in which its file is included; it is looked for there first.</param>
internal sealed record ReferencePiece(
    Location Location, string Name, IReadOnlyList<string> Path, bool IsOptional, IReadOnlyList<string> Within)
    : PieceSyntax(Location);

internal sealed record SectionPiece(Location Location, IReadOnlyList<MemberSyntax> Members) : PieceSyntax(Location);

internal sealed record ListPiece(Location Location, IReadOnlyList<ValueSyntax> Elements) : PieceSyntax(Location);
