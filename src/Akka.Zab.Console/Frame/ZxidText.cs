using System.Globalization;
using System.Text.RegularExpressions;

namespace Akka.Zab.Pages.Frame;

/// <summary>Gives the zxids in the client's and the server's messages the form that the console uses.</summary>
internal static partial class ZxidText
{
    /// <summary>Replaces <c>zxid 0x20000002d</c> by <c>zxid 2·45</c>. Session ids and paths stay.</summary>
    public static string InConsoleForm(string message) => Hexadecimal().Replace(
        message,
        static zxid => Display.Zxid(
            long.Parse(zxid.ValueSpan[2..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)));

    [GeneratedRegex(@"(?<=[ (]zxid )0x[0-9a-f]{1,16}\b")]
    private static partial Regex Hexadecimal();
}
