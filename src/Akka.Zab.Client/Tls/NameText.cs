using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Akka.Zab.Client.Remoting;

/// <summary>Decodes the distinguished names in certificates and revocation lists.</summary>
internal static class NameText
{
    /// <summary>Decodes one value; null if it is no valid text, because a replacement would make names equal.</summary>
    public static string? Decode(ReadOnlyMemory<byte> value)
    {
        try
        {
            var reader = new AsnReader(value, AsnEncodingRules.DER);
            if (reader.PeekTag() is not { TagClass: TagClass.Universal, IsConstructed: false } tag) return null;
            var type = (UniversalTagNumber)tag.TagValue;
            var bytes = reader.PeekContentBytes().Span;
            return type switch
            {
                // CAs put any ASCII character into this type, which .NET's decoder refuses.
                UniversalTagNumber.PrintableString => Ascii.IsValid(bytes) ? Encoding.ASCII.GetString(bytes) : null,
                UniversalTagNumber.UTF8String or UniversalTagNumber.IA5String or UniversalTagNumber.T61String
                    or UniversalTagNumber.BMPString => reader.ReadCharacterString(type),
                _ => null,
            };
        }
        catch (AsnContentException)
        {
            return null;
        }
    }

    /// <summary>Returns a text that equal names share, whatever their string types, case and spaces.</summary>
    /// <remarks>See RFC 5280, section 7.1.</remarks>
    public static string Normalize(X500DistinguishedName name)
    {
        try
        {
            var parts = new List<string>();
            for (var all = new AsnReader(name.RawData, AsnEncodingRules.DER).ReadSequence(); all.HasData;)
            {
                var pairs = new List<string>();
                for (var set = all.ReadSetOf(skipSortOrderValidation: true); set.HasData;)
                    pairs.Add(Normalize(set.ReadSequence()));
                parts.Add(string.Join('+', pairs.Order(StringComparer.Ordinal)));
            }
            return string.Join(',', parts);
        }
        catch (AsnContentException)
        {
            return Convert.ToHexString(name.RawData);
        }
    }

    private static string Normalize(AsnReader pair)
    {
        var (type, value) = (pair.ReadObjectIdentifier(), pair.ReadEncodedValue());
        var words = Decode(value)?.ToUpperInvariant().Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return words is null
            ? $"{type}#{Convert.ToHexString(value.Span)}"
            : $"{type}={Uri.EscapeDataString(string.Join(' ', words))}";
    }
}
