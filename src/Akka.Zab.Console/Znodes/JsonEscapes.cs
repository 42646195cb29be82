using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Akka.Zab.Pages.Znodes;

/// <summary>
/// Chooses the escapes of displayed JSON. System.Text.Json escapes every character above U+FFFF, such as an emoji,
/// but not the invisible ones that reorder or hide text.
/// </summary>
internal static partial class JsonEscapes
{
    private const int BlackFlag = 0x1F3F4, IdeographicSpace = 0x3000;

    /// <summary>Rewrites serialized JSON so that only its invisible non-ASCII characters are escaped.</summary>
    public static string OnlyInvisible(string json) => NonAscii().Replace(json, static run =>
        run.ValueSpan is @"\\" ? run.Value : EscapeInvisible(Regex.Unescape(run.Value)));

    private static string EscapeInvisible(string run)
    {
        var (shown, end, isFlag) = (new StringBuilder(), 0, false);
        foreach (var rune in run.EnumerateRunes())
        {
            // Joiners form emoji, and shape Arabic and Indic words. Tags form the flags of regions.
            var joins = rune.Value is 0x200C or 0x200D && end > 0 && end < run.Length - 1;
            isFlag = rune.Value == BlackFlag || (isFlag && rune.Value is >= 0xE0020 and <= 0xE007F);
            var units = run.AsSpan(end, rune.Utf16SequenceLength);
            end += units.Length;
            if (joins || isFlag || IsVisible(rune)) shown.Append(units);
            else foreach (var unit in units) shown.Append(CultureInfo.InvariantCulture, $"\\u{(int)unit:X4}");
        }
        return shown.ToString();
    }

    private static bool IsVisible(Rune rune) => rune.Value == IdeographicSpace || Rune.GetUnicodeCategory(rune) is not (
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.PrivateUse
        or UnicodeCategory.OtherNotAssigned or UnicodeCategory.SpaceSeparator or UnicodeCategory.LineSeparator
        or UnicodeCategory.ParagraphSeparator);

    // An escaped backslash is matched too, so that a "u" after it does not start an escape.
    [GeneratedRegex(@"\\\\|(?:\\u(?!00[0-7])[0-9A-F]{4}|[^\x00-\x7F])+")]
    private static partial Regex NonAscii();
}
