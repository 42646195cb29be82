using System.Buffers;
using System.Text.Json;
using Akka.Zab.Admin.Transfers;
using Akka.Zab.Client;
using Microsoft.AspNetCore.Http;

namespace Akka.Zab.Admin.Znodes;

/// <summary>The JSON bodies of <c>/znodes</c>, in the forms that hold the least memory for a slow client.</summary>
internal static class ZnodeResponse
{
    private static readonly JsonWriterOptions _options = new() { Indented = true, Encoder = ZnodeJson.Encoder };

    /// <summary>Writes a response with this status.</summary>
    public delegate Task Send(HttpContext http, int status);

    /// <summary>Encodes an object now, so that only its bytes stay in memory, and their size is known.</summary>
    public static Send Of(Action<Utf8JsonWriter> addProperties)
    {
        var body = new PieceBuffer();
        using (var writer = new Utf8JsonWriter(body, _options))
        {
            writer.WriteStartObject();
            addProperties(writer);
            writer.WriteEndObject();
        }
        return (http, status) => http.WriteAsync(status, Responses.Json, body);
    }

    /// <summary>A znode. Large data is encoded as the client reads, from the array that its readers share.</summary>
    public static Send Of(string path, byte[]? data, Stat stat) => data is { Length: > Download.PieceBytes }
        ? (http, status) => StreamAsync(http, status, path, data, stat)
        : Of(writer =>
        {
            writer.WriteString("path", path);
            ZnodeJson.Add(writer, data);
            ZnodeJson.Add(writer, stat);
        });

    private static async Task StreamAsync(HttpContext http, int status, string path, byte[] data, Stat stat)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var length = Encode(buffer, path, data, stat).Sum(static piece => (long)piece.Length);
        if (!http.WriteHeaders(status, Responses.Json, length)) return;
        using var body = http.OpenBody(data, data.Length);
        foreach (var piece in Encode(buffer, path, data, stat))
            await body.WriteAsync(piece, http.RequestAborted).ConfigureAwait(false);
    }

    /// <summary>Yields a znode's JSON in pieces. Each overwrites the previous one in the buffer.</summary>
    private static IEnumerable<ReadOnlyMemory<byte>> Encode(
        ArrayBufferWriter<byte> buffer, string path, byte[] data, Stat stat)
    {
        buffer.ResetWrittenCount();
        using var writer = new Utf8JsonWriter(buffer, _options);
        writer.WriteStartObject();
        writer.WriteString("path", path);
        foreach (var _ in ZnodeJson.AddInSteps(writer, data))
        {
            writer.Flush();
            if (buffer.WrittenCount < Download.PieceBytes) continue;
            yield return buffer.WrittenMemory;
            buffer.ResetWrittenCount();
        }
        ZnodeJson.Add(writer, stat);
        writer.WriteEndObject();
        writer.Flush();
        yield return buffer.WrittenMemory;
    }
}
