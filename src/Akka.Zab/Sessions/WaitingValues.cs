using System.Runtime.InteropServices;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Sessions;

/// <summary>
/// Counts the values that waiting replies reference, each array once. They cost nothing while the tree has them too,
/// but a reply keeps its value alive after a write has replaced it. Not thread-safe.
/// </summary>
internal sealed class WaitingValues
{
    private const int KeptCapacity = 4096;

    private readonly Dictionary<byte[], int> _replies = new(ReferenceEqualityComparer.Instance);

    /// <summary>The length of all distinct values.</summary>
    public long Bytes { get; private set; }

    public void Add(ClientOutput[] outputs)
    {
        foreach (var value in ValuesOf(outputs))
            if (CollectionsMarshal.GetValueRefOrAddDefault(_replies, value, out _)++ == 0) Bytes += value.Length;
    }

    public void Remove(ClientOutput[] outputs)
    {
        foreach (var value in ValuesOf(outputs))
        {
            if (--CollectionsMarshal.GetValueRefOrNullRef(_replies, value) > 0) continue;
            _replies.Remove(value);
            Bytes -= value.Length;
        }
        if (_replies is { Count: 0, Capacity: > KeptCapacity }) _replies.TrimExcess();
    }

    /// <summary>The bytes that added outputs account for, if each value is divided among its replies.</summary>
    public double ShareOf(ClientOutput[] outputs) =>
        ValuesOf(outputs).Sum(value => (double)value.Length / _replies[value]);

    private static IEnumerable<byte[]> ValuesOf(ClientOutput[] outputs)
    {
        foreach (var output in outputs)
        {
            if (SharedValue(output.Content) is { } value) yield return value;
            if (output.Content is not MultiReply multi) continue;
            foreach (var result in multi.Results)
                if (SharedValue(result) is { } part) yield return part;
        }
    }

    // A shorter value is a copy, which counts with its reply.
    private static byte[]? SharedValue(IZabMessage content) =>
        content is DataReply { Data: { Length: > ZnodeHead.MaxDataBytes } value } ? value : null;
}
