using System.Globalization;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;

namespace Akka.Zab.Client;

/// <summary>
/// Prints a message like a record, but with the content of its lists, in one line of bounded length. A fingerprint
/// replaces whatever is left out, so that different messages print differently.
/// </summary>
/// <param name="type">The name of the message's type.</param>
internal sealed class MessageLine(string type)
{
    private const int MaxBytes = 32, MaxItems = 10, MaxText = 200, MaxItemText = 600, FingerprintBytes = 4;

    // The key never leaves the process, so a log cannot be used to test guesses of a password.
    private static readonly Lazy<byte[]> SecretKey = new(static () => RandomNumberGenerator.GetBytes(32));

    private readonly List<string> _members = [];

    /// <summary>
    /// True to print the data of znodes, for a test's failed assertions. Only the test kit sets it, because Akka.NET
    /// logs dead letters by default, and a log's readers are not subject to ACLs.
    /// </summary>
    public static bool ShowsData { get; set; }

    /// <summary>Adds text, a number, an enum or another record.</summary>
    public MessageLine Add(object? value, [CallerArgumentExpression(nameof(value))] string name = "") =>
        Member(name, Item(value));

    /// <summary>Adds the data of a znode.</summary>
    public MessageLine Add(byte[]? value, [CallerArgumentExpression(nameof(value))] string name = "") =>
        Member(name, value switch
        {
            null => "null",
            _ when !ShowsData => $"{value.Length} bytes {Hidden(value)}",
            { Length: <= MaxBytes } => $"[{string.Join(", ", value)}]",
            _ => $"[{string.Join(", ", value.Take(MaxBytes))}, {Rest(value.Length, SHA256.HashData(value))}]",
        });

    public MessageLine Add<T>(IReadOnlyList<T>? value, [CallerArgumentExpression(nameof(value))] string name = "") =>
        Member(name, value is null ? "null" : List(value));

    /// <summary>Adds a credential, of which only a fingerprint is shown.</summary>
    public MessageLine AddSecret(byte[]? value, [CallerArgumentExpression(nameof(value))] string name = "") =>
        Member(name, value is null ? "null" : Hidden(value));

    /// <summary>Adds the id of an identity. In <c>digest</c> and in unknown schemes, only the user is shown.</summary>
    /// <param name="scheme">The scheme.</param>
    /// <param name="id">The id.</param>
    /// <param name="mayBeUser">True if a <c>digest</c> id without a colon is a user name.</param>
    public MessageLine AddId(string? scheme, string? id, bool mayBeUser)
    {
        var shown = id?.IndexOf(':', StringComparison.Ordinal) + 1 ?? 0;
        var isSecret = shown > 0
            ? scheme is not ("world" or "ip" or "x509" or "sasl")
            : scheme == "digest" && !mayBeUser;
        if (isSecret && id is not null) id = id[..shown] + Hidden(Encoding.UTF8.GetBytes(id[shown..]));
        return Add(id, "Id");
    }

    public override string ToString() => $"{type} {{ {string.Join(", ", _members)} }}";

    private MessageLine Member(string name, string text)
    {
        _members.Add($"{name} = {text}");
        return this;
    }

    private static string List<T>(IReadOnlyList<T> items)
    {
        var (shown, length) = (new List<string>(), 0);
        using var all = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var item in items)
        {
            var text = Item(item);
            all.AppendData(Encoding.UTF8.GetBytes($"{text}\n"));
            if (shown.Count == MaxItems || length >= MaxItemText) continue;
            shown.Add(text);
            length += text.Length;
        }
        if (shown.Count < items.Count) shown.Add(Rest(items.Count, all.GetHashAndReset()));
        return $"[{string.Join(", ", shown)}]";
    }

    private static string Item(object? value) => value switch
    {
        null => "null",
        string text => $"\"{Shorten(text.Replace(@"\", @"\\").Replace("\"", "\\\""), MaxText)}\"",
        _ => Shorten(Convert.ToString(value, CultureInfo.InvariantCulture) ?? "", MaxItemText),
    };

    private static string Shorten(string text, int limit)
    {
        var (line, taken) = (new StringBuilder(), 0);
        while (taken < text.Length && (line.Length < limit || char.IsSurrogatePair(text, taken - 1)))
        {
            var next = text[taken++];
            if (char.IsControl(next)) line.Append(CultureInfo.InvariantCulture, $"\\u{(int)next:x4}");
            else line.Append(next);
        }
        if (taken < text.Length) line.Append(Rest(text.Length, SHA256.HashData(Encoding.UTF8.GetBytes(text))));
        return line.ToString();
    }

    private static string Rest(int count, byte[] hash) => $"... ({count} in all, {Fingerprint(hash)})";

    private static string Hidden(byte[] secret) =>
        $"(hidden, {Fingerprint(HMACSHA256.HashData(SecretKey.Value, secret))})";

    private static string Fingerprint(byte[] hash) => $"#{Convert.ToHexStringLower(hash, 0, FingerprintBytes)}";
}
