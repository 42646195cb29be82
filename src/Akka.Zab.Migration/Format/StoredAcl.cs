using System.Text;
using System.Text.Unicode;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>Converts the ACLs of ZooKeeper's files.</summary>
internal static class StoredAcl
{
    /// <summary>Returns a shared ACL. ZooKeeper treats one without entries as open.</summary>
    public static IReadOnlyList<Acl> Of(Acl[] entries) => entries.Length == 0 ? Acl.Open : SharedAcls.Share(entries);

    /// <summary>Decodes a scheme or an id: UTF-8, except that each surrogate may have three bytes of its own.</summary>
    public static string Text(ReadOnlySpan<byte> bytes)
    {
        if (Utf8.IsValid(bytes))
            return Encoding.UTF8.GetString(bytes);
        var text = new StringBuilder();
        while (!bytes.IsEmpty)
        {
            var length = 3;
            if (bytes is [0xED, >= 0xA0 and var second, var third, ..])
            {
                text.Append((char)(0xD000 | ((second & 0x3F) << 6) | (third & 0x3F)));
            }
            else
            {
                Rune.DecodeFromUtf8(bytes, out var rune, out length);
                text.Append(rune.ToString());
            }

            bytes = bytes[length..];
        }

        return text.ToString();
    }
}
