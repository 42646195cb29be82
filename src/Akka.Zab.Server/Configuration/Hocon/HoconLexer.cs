using System.Buffers;
using System.Globalization;
using System.Text;

namespace Akka.Zab.Server.Configuration.Hocon;

internal enum TokenKind
{
    End,
    NewLine,
    Blank,
    Comma,
    Colon,
    Equals,
    Append,
    OpenObject,
    CloseObject,
    OpenList,
    CloseList,

    /// <summary>An unquoted string.</summary>
    Text,
    Quoted,

    /// <summary>A substitution, <c>${...}</c>.</summary>
    Reference,
}

/// <param name="Kind">The token's type.</param>
/// <param name="Text">The text, without quotation marks and escapes.</param>
/// <param name="Location">Where it begins.</param>
/// <param name="Indent">The column of the first non-blank character in its line.</param>
internal readonly record struct Token(TokenKind Kind, string Text, Location Location, int Indent)
{
    /// <summary>True for an optional substitution, <c>${?...}</c>.</summary>
    public bool IsOptional { get; init; }

    /// <summary>True for the first token in a line.</summary>
    public bool IsFirst => Indent == Location.Column;
}

/// <summary>
/// Splits HOCON into tokens, and skips comments. Rejects input that the specification allows but that is almost always a mistake: a
/// comment that starts inside a word, a substitution inside quotation marks, a Windows path with single backslashes.
/// </summary>
internal sealed class HoconLexer(string text, string source)
{
    private const string MustBeQuoted = "$\"{}[]:=,#`^?!@*&\\";

    private static readonly SearchValues<char> _typographic = SearchValues.Create("“”„‟«»‘’‚‛´′″＂");
    private static readonly SearchValues<char> _dashes = SearchValues.Create("‐‑‒–—―−");
    private static readonly SearchValues<char> _invisible = SearchValues.Create("\u200b\u200e\u200f\u2060\u00ad\ufeff");

    // These look like a space, but would change a path or a type name.
    private static readonly SearchValues<char> _nonBreakingSpaces = SearchValues.Create("\u00a0\u2007\u202f");

    private readonly List<int> _lineStarts = [0];
    private int _at;
    private int _indent;

    private int Line => _lineStarts.Count;

    private int LineStart => _lineStarts[^1];

    public Token Next()
    {
        if (_at == LineStart) _indent = Indent();
        if (_at >= text.Length) return Make(TokenKind.End, "", 0);
        var c = text[_at];
        if (LineEnd(_at) is var length and > 0) return NewLine(length);
        if (IsBlank(c)) return Blank();
        if (IsComment(_at))
        {
            while (_at < text.Length && LineEnd(_at) == 0) _at++;
            return Next();
        }
        return c switch
        {
            ',' => Make(TokenKind.Comma, ",", 1),
            ':' => Make(TokenKind.Colon, ":", 1),
            '=' => Make(TokenKind.Equals, "=", 1),
            '{' => Make(TokenKind.OpenObject, "{", 1),
            '}' => Make(TokenKind.CloseObject, "}", 1),
            '[' => Make(TokenKind.OpenList, "[", 1),
            ']' => Make(TokenKind.CloseList, "]", 1),
            '+' when At(_at + 1) == '=' => Make(TokenKind.Append, "+=", 2),
            '"' when text.AsSpan(_at).StartsWith("\"\"\"") => TripleQuoted(),
            '"' => Quoted(),
            '$' when At(_at + 1) == '{' => Reference(),
            _ => Unquoted(),
        };
    }

    /// <summary>True if white space or the end of the line follows the last token.</summary>
    public bool IsBeforeBlank => _at >= text.Length || LineEnd(_at) > 0 || IsBlank(text[_at]);

    /// <summary>Returns the word around a location, to suggest quoting it.</summary>
    public string WordAt(Location location)
    {
        var lineStart = _lineStarts[location.Line - 1];
        var at = Math.Min(lineStart + location.Column - 1, text.Length);
        var (start, end) = (at, at);
        while (start > lineStart && !IsBlank(text[start - 1]) && !"=,[{\"".Contains(text[start - 1])) start--;
        while (end < text.Length && LineEnd(end) == 0 && !IsBlank(text[end]) && !",]}\"".Contains(text[end])) end++;
        return Shown(location, text[start..end].Replace('\\', '/'));
    }

    /// <summary>Redacts a word for an error message if it may be part of a secret or a connection string.</summary>
    public string Shown(Location location, string word)
    {
        var start = _lineStarts[location.Line - 1];
        var before = (source.StartsWith("--", StringComparison.Ordinal) ? source : "")
            + text[start..Math.Min(start + location.Column - 1, text.Length)];
        return Secrets.IsNamedIn(before) || before.Contains("connection-string", StringComparison.Ordinal)
            || Secrets.HasPassword(before) || Secrets.HasPassword(word) ? "..." : word;
    }

    private Token Make(TokenKind kind, string value, int length)
    {
        if (TextFile.IsUndecodable(text.AsSpan(_at, length))) throw Error(_at, $"this text {TextFile.NotUtf8}");
        var token = new Token(kind, value, Here(_at), _indent);
        _at += length;
        return token;
    }

    private Token NewLine(int length)
    {
        var token = Make(TokenKind.NewLine, "\n", length);
        _lineStarts.Add(_at);
        return token;
    }

    private Token Blank()
    {
        var end = _at;
        while (end < text.Length && LineEnd(end) == 0 && IsBlank(text[end])) end++;
        return Make(TokenKind.Blank, " ", end - _at);
    }

    private Token Unquoted()
    {
        var end = _at;
        while (end < text.Length && !IsBlank(text[end]) && LineEnd(end) == 0 && !MustBeQuoted.Contains(text[end])
            && !(text[end] == '+' && At(end + 1) == '=') && !IsComment(end)) end++;
        var word = text.AsSpan(_at, end - _at);
        if (word.IsEmpty || (word is "/" && At(end) == '*') || (word is "<" && At(end) == '!'))
        {
            throw Error(_at, text[_at] switch
            {
                '<' => "a comment begins with \"#\" or \"//\".",
                '`' when text.AsSpan(_at).StartsWith("```") => "``` is a Markdown code fence; remove it.",
                '/' when At(_at + 1) == '*' => "a comment begins with \"#\" or \"//\", and ends with its line.",
                '$' => "a variable is written ${NAME}, or ${?NAME} if it may be missing.",
                var other => $"text with a \"{other}\" needs quotation marks.",
            });
        }
        if (word.IndexOfAny(_typographic) is var curly and >= 0)
            throw Error(_at + curly, $"{word[curly]} is a typographic quotation mark; use a plain one: \"");
        if (word.IndexOfAny(_dashes) is var dash and >= 0)
            throw Error(
                _at + dash, $"{word[dash]} is a typographic dash; use a plain hyphen (-), or put the text in quotation marks.");
        for (var i = 0; i < word.Length; i++)
            if (IsInvisible(word[i])) throw Invisible(_at + i);
        if (word[0] == '\'')
            throw Error(_at, "HOCON has no single quotation marks: use double ones, \"...\".");
        if (word is "--" && _indent == _at - LineStart + 1) throw Error(_at, "a comment begins with \"#\" or \"//\".");
        if (word is "<<<<<<<" or ">>>>>>>")
            throw Error(_at, "this is a merge conflict marker; the conflict is not resolved.");
        if (word[0] == ';' && _indent == _at - LineStart + 1) throw Error(_at, "a comment begins with \"#\" or \"//\".");
        if (word[^1] == ';') throw Error(end - 1, "a setting takes no semicolon; it ends with its line.");
        if (end < text.Length && IsComment(end) && !IsNumber(word))
        {
            throw Error(
                end, $"a comment would begin within a word here: put \"{WordAt(Here(end))}\" in quotation marks, or add a space "
                + "before the comment.");
        }
        return Make(TokenKind.Text, word.ToString(), word.Length);
    }

    private Token Quoted()
    {
        var start = _at;
        RefuseWindowsPath(start + 1);
        var value = new StringBuilder();
        for (var at = start + 1; at < text.Length && LineEnd(at) == 0; at++)
        {
            switch (text[at])
            {
                case '"':
                    return Make(TokenKind.Quoted, value.ToString(), at + 1 - start);
                case '\\':
                    value.Append(Escaped(ref at));
                    break;
                case '$' when IsVariable(at):
                    throw Error(
                        at, "a variable within quotation marks is not expanded: close them before it, as in "
                        + "\"akka.tcp://zab@\"${HOST}\":4051\".");
                case var c when IsInvisible(c):
                    throw Invisible(at);
                case var c when _nonBreakingSpaces.Contains(c):
                    throw Error(
                        at,
                        $"this is a non-breaking space, U+{(int)c:X4}; replace it with a plain space, or write "
                        + $"\\u{(int)c:x4} to keep it.");
                case var c:
                    value.Append(c);
                    break;
            }
        }
        throw Error(start, "a quotation mark is missing: the text that begins here does not end in its line.");
    }

    private Token TripleQuoted()
    {
        const string mark = "\"\"\"";
        var start = _at;
        var end = text.IndexOf(mark, start + 3, StringComparison.Ordinal);
        if (end < 0) throw Error(start, "the text that begins here with three quotation marks does not end.");
        while (At(end + 3) == '"') end++;
        var token = Make(TokenKind.Quoted, text[(start + 3)..end], end + 3 - start);
        for (var at = start; at < end; at++)
        {
            if (LineEnd(at) is not (var length and > 0)) continue;
            _lineStarts.Add(at + length);
            at += length - 1;
        }
        return token;
    }

    private char Escaped(ref int at)
    {
        var escape = At(++at);
        if (escape != 'u')
        {
            var known = "\"\\/bfnrt".IndexOf(escape);
            return known >= 0 && escape != '\0'
                ? "\"\\/\b\f\n\r\t"[known]
                : throw Error(at - 1, "a backslash within quotation marks starts an escape sequence: write \\\\, or /.");
        }
        if (at + 4 >= text.Length || !ushort.TryParse(
            text.AsSpan(at + 1, 4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var code)
            || code == 0)
        {
            throw Error(at - 1, "\\u must be followed by four hexadecimal digits.");
        }
        at += 4;
        return (char)code;
    }

    // "C:\temp" would be C:, a tab, and "emp".
    private void RefuseWindowsPath(int at)
    {
        var isDrive = char.IsAsciiLetter(At(at)) && At(at + 1) == ':' && At(at + 2) == '\\' && At(at + 3) != '\\';
        var isShare = At(at) == '\\' && At(at + 1) == '\\' && char.IsAsciiLetterOrDigit(At(at + 2));
        if (isDrive || isShare)
            throw Error(at, "within quotation marks a backslash must be doubled, or written as /: \"C:/zab/data\".");
    }

    private Token Reference()
    {
        var end = _at + 2;
        while (end < text.Length && text[end] != '}' && LineEnd(end) == 0) end++;
        if (At(end) != '}') throw Error(_at, "a \"}\" is missing after the name of the variable.");
        var isOptional = At(_at + 2) == '?';
        var name = text[(_at + (isOptional ? 3 : 2))..end].Trim();
        if (name.Length == 0) throw Error(_at, "the name of the variable is missing.");
        if (name.IndexOf(':') is var colon and > 0)
            throw Error(
                _at, "a variable cannot have a default inside its braces: set the default on the previous line, and write "
                + $"${{?{name[..colon]}}}.");
        return Make(TokenKind.Reference, name, end + 1 - _at) with { IsOptional = isOptional };
    }

    private bool IsVariable(int at)
    {
        if (At(at + 1) != '{') return false;
        var end = at + 2;
        while (At(end) is '?' or '_' or '.' or '-' || char.IsAsciiLetterOrDigit(At(end))) end++;
        return end > at + 2 && At(end) == '}';
    }

    private int Indent()
    {
        var at = LineStart;
        while (at < text.Length && IsBlank(text[at])) at++;
        return at - LineStart + 1;
    }

    /// <summary>Returns the length of the line break at an index; 0 if there is none.</summary>
    private int LineEnd(int at) => text[at] switch
    {
        '\r' => At(at + 1) == '\n' ? 2 : 1,
        '\n' or '\u0085' or '\u2028' or '\u2029' => 1,
        _ => 0,
    };

    private bool IsComment(int at) => text[at] == '#' || (text[at] == '/' && At(at + 1) == '/');

    private char At(int at) => at < text.Length ? text[at] : '\0';

    private Location Here(int at) => new(source, Line, at - LineStart + 1);

    private HoconException Error(int at, string why) => new(Here(at), why);

    private HoconException Invisible(int at) =>
        Error(at, $"there is an invisible character here, U+{(int)text[at]:X4}; delete it.");

    private static bool IsInvisible(char c) => (char.IsControl(c) && c != '\t') || _invisible.Contains(c);

    private static bool IsBlank(char c) =>
        char.IsWhiteSpace(c) && c is not ('\n' or '\r' or '\u0085' or '\u2028' or '\u2029');

    private static bool IsNumber(ReadOnlySpan<char> word) => !word.ContainsAnyExcept("0123456789.");
}
