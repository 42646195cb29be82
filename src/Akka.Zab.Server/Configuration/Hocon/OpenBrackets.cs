namespace Akka.Zab.Server.Configuration.Hocon;

/// <summary>
/// The brackets that are open where the parser reads. What does not match shows at the end of the file only; the
/// indentation of the lines tells where it comes from.
/// </summary>
internal sealed class OpenBrackets
{
    readonly Stack<Token> _open = new();
    Token? _tooEarly;
    Token? _notClosed;

    public int Count => _open.Count;

    /// <summary>The innermost; null if none is open.</summary>
    public Location? Last => _open.TryPeek(out var last) ? last.Location : null;

    public void Open(Token bracket) => _open.Push(bracket);

    public void Close(Token bracket)
    {
        var opened = _open.Pop();
        if (!bracket.IsFirst || bracket.Location.Line == opened.Location.Line) return;
        if (bracket.Indent > opened.Indent) _tooEarly ??= bracket;
        if (bracket.Indent < opened.Indent) _notClosed ??= opened;
    }

    /// <summary>A "}" closes nothing.</summary>
    public HoconException TooMany(Token bracket) => _tooEarly is { } early
        ? new HoconException(
            early.Location, $"there is a \"}}\" too many: this one, it seems, for that of line {bracket.Location.Line} closes nothing.")
        : new HoconException(bracket.Location, "there is a \"}\" too many: it closes nothing.");

    /// <summary>The file ends before everything is closed.</summary>
    public HoconException Missing(Token end) => new(
        end.Location,
        $"a \"}}\" is missing at the end of the file, or before: the \"{{\" of line {(_notClosed ?? _open.Peek()).Location.Line} "
        + "is not closed.");
}
