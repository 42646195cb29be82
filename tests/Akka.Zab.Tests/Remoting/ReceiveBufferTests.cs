using Akka.Zab.Client.Remoting;
using Google.Protobuf;

namespace Akka.Zab.Tests.Remoting;

public sealed class ReceiveBufferTests
{
    private static readonly Frames Framing = new(16 << 20, BigEndian: false);

    private readonly ReceiveBuffer _buffer = new(Framing);
    private Func<ReadOnlyMemory<byte>, bool>? _consume;

    [Theory]
    [InlineData(3)]
    [InlineData(1000)]
    [InlineData(32_768)]
    [InlineData(int.MaxValue)]
    public void Frames_of_every_size_survive_any_split_and_later_reads(int readSize)
    {
        int[] sizes = [300_000, 0, 1, 32_763, 32_764, 32_765, 7, 65_532, 65_532, 32_762, 20_000, 20_000, 5];
        var frames = sizes.Select(Frame).ToArray();

        var payloads = Receive([.. frames.SelectMany(frame => frame)], readSize);

        Assert.Equal(frames.Select(frame => ByteString.CopyFrom(frame.AsSpan(Frames.Header))), payloads);
        Assert.Equal(0, _buffer.Length);
    }

    [Fact]
    public void A_large_payload_is_the_memory_into_which_it_was_read()
    {
        var frame = Frame(100_000, seed: 1);
        Assert.Empty(Receive(frame.AsSpan(..^1)));
        var lastByte = _buffer.Free;

        Assert.True(Assert.Single(Receive(frame.AsSpan(^1..))).Span.Overlaps(lastByte.Span));
    }

    [Fact]
    public void A_frame_no_larger_than_an_earlier_one_is_allocated_once()
    {
        var frame = Frame(300_000, seed: 1);
        Assert.Single(Receive(frame));

        Assert.Empty(Receive(frame.AsSpan(..40_000)));
        Assert.Equal(frame.Length - 40_000, _buffer.Free.Length);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    public void An_announced_length_reserves_no_more_than_has_been_received(int earlierFrames)
    {
        for (var i = 0; i < earlierFrames; i++) Assert.Single(Receive(Frame(10_000, seed: i)));
        var start = new byte[100_000];
        Framing.WriteHeader(start, 15 << 20);

        Assert.Empty(Receive(start));
        Assert.InRange(_buffer.Free.Length, 1, start.Length);
    }

    [Theory]
    [InlineData(1000)]
    [InlineData(int.MaxValue)]
    public void Consumed_frames_are_skipped_and_their_memory_is_reused_without_harm_to_the_others(int readSize)
    {
        int[] sizes = [300_000, 300_001, 7, 100_000, 200_001, 2_000_000, 400_000, 400_001, 500_001, 20_000, 21, 5];
        var frames = sizes.Select(Frame).ToArray();
        List<byte[]> consumed = [];
        _consume = payload =>
        {
            if (payload.Length % 2 == 0) consumed.Add(payload.ToArray());
            return payload.Length % 2 == 0;
        };

        var payloads = Receive([.. frames.SelectMany(frame => frame)], readSize);

        var expected = frames.Select(frame => frame[Frames.Header..]).ToLookup(payload => payload.Length % 2);
        Assert.Equal(expected[0], consumed);
        Assert.Equal(expected[1], payloads.Select(payload => payload.ToByteArray()));
    }

    [Fact]
    public void A_stream_of_large_consumed_frames_allocates_only_for_the_first()
    {
        var frame = Frame(300_000, seed: 1);
        _consume = _ => true;
        Receive(frame);

        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 10; i++) Receive(frame, readSize: 65_000);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 30_000);
    }

    private static byte[] Frame(int size, int seed)
    {
        var frame = new byte[Frames.Header + size];
        new Random(seed).NextBytes(frame);
        Framing.WriteHeader(frame, size);
        return frame;
    }

    private List<ByteString> Receive(ReadOnlySpan<byte> bytes, int readSize = int.MaxValue)
    {
        List<ByteString> payloads = [];
        while (!bytes.IsEmpty)
        {
            Assert.False(_buffer.Free.IsEmpty);
            var count = Math.Min(readSize, Math.Min(bytes.Length, _buffer.Free.Length));
            bytes[..count].CopyTo(_buffer.Free.Span);
            bytes = bytes[count..];
            _buffer.Advance(count);
            while (_buffer.Take(_consume) is { } payload) payloads.Add(payload);
        }
        return payloads;
    }
}
