namespace Akka.Zab.Server.Configuration.Hocon;

/// <summary>One setting or section as it is written.</summary>
/// <param name="Path">The key, split at the dots.</param>
/// <param name="Value">The value.</param>
/// <param name="IsAppended">True for <c>+=</c>.</param>
/// <param name="Location">The location of the key.</param>
internal sealed record MemberSyntax(IReadOnlyList<string> Path, ValueSyntax Value, bool IsAppended, Location Location);

/// <summary>A value. Its pieces are concatenated to one string, list or section.</summary>
internal sealed record ValueSyntax(Location Location, IReadOnlyList<PieceSyntax> Pieces);

internal closed record PieceSyntax(Location Location);

/// <summary>A string, or the white space between two pieces.</summary>
internal sealed record TextPiece(Location Location, string Text, bool IsQuoted) : PieceSyntax(Location)
{
    public bool IsBlank => !IsQuoted && Text == " ";
}

/// <summary><c>${path}</c>: a substitution of another setting or an environment variable.</summary>
/// <param name="Location">The location of the substitution.</param>
/// <param name="Name">The text between the braces.</param>
/// <param name="Path">The name, split at the dots.</param>
/// <param name="IsOptional">True for <c>${?path}</c>.</param>
/// <param name="Within">The section in which the file is included. The path is first resolved relative to it.</param>
internal sealed record ReferencePiece(
    Location Location, string Name, IReadOnlyList<string> Path, bool IsOptional, IReadOnlyList<string> Within)
    : PieceSyntax(Location);

internal sealed record SectionPiece(Location Location, IReadOnlyList<MemberSyntax> Members) : PieceSyntax(Location);

internal sealed record ListPiece(Location Location, IReadOnlyList<ValueSyntax> Elements) : PieceSyntax(Location);
