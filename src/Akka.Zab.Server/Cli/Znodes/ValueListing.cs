using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Akka.Zab.Admin.Znodes;
using Akka.Zab.Client;
using Akka.Zab.Client.Subtrees;
using Akka.Zab.Server.Cli.History;
using Akka.Zab.Server.Cli.Output;

namespace Akka.Zab.Server.Cli.Znodes;

/// <summary><c>zab ls --values</c>: prints each descendant as soon as it is read.</summary>
internal static class ValueListing
{
    /// <exception cref="NoAuthException">An ACL hides a znode; thrown after the rest was printed.</exception>
    public static async Task PrintAsync(
        ZabClient client, ZnodeRequest request, HistoryPoint? at, CancellationToken stop)
    {
        var znodes = at is { } point
            ? client.ReadTreeAtAsync(request.Path, await AtOption.ResolveAsync(client, point, stop), stop)
                .Select(static znode => new WalkedZnode(znode.Path, 0) { Data = znode.Data, IsDenied = znode.IsHidden })
            : SubtreeWalker.WalkAsync(client, request.Path, WalkDetail.Data, skipsReserved: false, stop);
        string? denied = null;
        var readable = znodes.Where(znode =>
        {
            if (znode.IsDenied) denied ??= znode.Path;
            return !znode.IsDenied && znode.Path != request.Path;
        });
        if (request.Json) await PrintJsonAsync(readable, stop);
        else await foreach (var znode in readable) Console.WriteLine(Line(znode.Path, znode.Data ?? []));
        if (denied is not null) throw new NoAuthException(TerminalText.Escape(denied));
    }

    private static string Line(string path, byte[] data) => $"{TerminalText.Escape(path)}\t"
        + (Utf8.IsValid(data) ? TerminalText.Escape(Encoding.UTF8.GetString(data)) : TerminalText.Preview(data));

    private static async Task PrintJsonAsync(IAsyncEnumerable<WalkedZnode> znodes, CancellationToken stop)
    {
        await using var output = StandardStreams.OpenOutput();
        await using var json = new Utf8JsonWriter(output, new() { Indented = true, Encoder = ZnodeJson.Encoder });
        // The array begins after the first read, so that a missing path prints nothing.
        await using var znode = znodes.GetAsyncEnumerator(stop);
        var hasNext = await znode.MoveNextAsync();
        json.WriteStartArray();
        for (; hasNext; hasNext = await znode.MoveNextAsync())
        {
            json.WriteStartObject();
            json.WriteString("path", znode.Current.Path);
            ZnodeJson.Add(json, znode.Current.Data);
            json.WriteEndObject();
            if (json.BytesPending > ushort.MaxValue) await json.FlushAsync(stop);
        }
        json.WriteEndArray();
        await json.FlushAsync(stop);
        output.WriteByte((byte)'\n');
    }
}
