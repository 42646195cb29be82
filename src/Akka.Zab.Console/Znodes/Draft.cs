using System.Text.Json;
using Akka.Zab.Client;

namespace Akka.Zab.Pages.Znodes;

/// <summary>
/// The version of a znode that an edit is based on. The browser keeps it with the edited text, so that a draft that
/// survives a reload is still saved against that version, and in its encoding.
/// </summary>
internal sealed record Draft(string Path, Stat Stat, byte[]? Data)
{
    /// <summary>The names of the forms whose fields survive a reload.</summary>
    public const string Editor = "editor", NewChild = "child";

    /// <summary>The largest serialized draft: Base64 data, with room for a long path.</summary>
    public const int MaxBytes = 4 * DataText.MaxBytes;

    public string Serialize() => JsonSerializer.Serialize(this);

    /// <summary>Parses what a browser returns; null unless it is an editable version of this znode.</summary>
    public static Draft? Parse(byte[] json, string path)
    {
        try
        {
            return JsonSerializer.Deserialize<Draft>(json) is { } draft && draft.Path == path
                && DataText.EditRefusal(draft.Data ?? []) is null ? draft : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
