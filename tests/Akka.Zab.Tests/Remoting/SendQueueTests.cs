using System.IO.Pipelines;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Tests.Remoting;

/// <summary>The queue of a connection whose peer reads nothing until the test does.</summary>
public sealed class SendQueueTests
{
    private const int Bound = 4 << 20;

    private static readonly Frames Framing = new(16 << 20, BigEndian: false);

    private readonly Pipe _connection = new();
    private readonly SendQueue _queue;

    public SendQueueTests() => _queue = new SendQueue(
        _connection.Writer.AsStream(), Framing, Bound, Hang.Limit, cause => _connection.Writer.Complete(cause));

    [Fact]
    public async Task A_backlog_of_a_link_copies_no_batch_and_leaves_room_for_other_messages()
    {
        var batch = new byte[500_000];
        new Random(1).NextBytes(batch);
        var body = new SplitBody([2, 3, 4], At: 1, batch);

        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 100; i++) Assert.True(_queue.Add([(byte)i], body));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, Bound);
        Assert.True(_queue.Add([9]));

        for (var i = 0; i < 100; i++) await ExpectAsync([(byte)i, 2, .. batch, 3, 4]);
        await ExpectAsync([9]);
    }

    [Fact]
    public void A_backlog_of_small_link_messages_leaves_room_for_other_messages()
    {
        var body = new SplitBody(new byte[3_000]);
        for (var bytes = 0; bytes < 2 * Bound; bytes += body.Length) Assert.True(_queue.Add([1], body));

        Assert.True(_queue.Add([9]));
    }

    [Fact]
    public void Another_message_starts_a_write_that_waits_behind_the_busy_sender_of_a_link()
    {
        Assert.True(InlineDispatch.Open());
        try
        {
            Assert.True(_queue.Add([1], new SplitBody([2])));
            Assert.False(_connection.Reader.TryRead(out _));

            Assert.True(_queue.Add([9]));

            Assert.True(_connection.Reader.TryRead(out var written));
            Assert.Equal((2 * Frames.Header) + 3, written.Buffer.Length);
        }
        finally
        {
            InlineDispatch.Close();
        }
    }

    [Fact]
    public async Task A_full_queue_refuses_other_messages_but_none_of_a_link()
    {
        var accepted = 0;
        while (_queue.Add(new byte[100_000])) accepted++;

        Assert.True(_queue.Add([1], new SplitBody(new byte[100_000])));

        for (var i = 0; i < accepted; i++) await ExpectAsync(new byte[100_000]);
        await ExpectAsync([1, .. new byte[100_000]]);
    }

    [Fact]
    public async Task A_closed_queue_sends_what_a_link_has_added_and_takes_no_more()
    {
        Assert.True(_queue.Add([1], new SplitBody([2])));

        await _queue.CloseAsync().WaitAsync(Hang.Limit);

        Assert.False(_queue.Add([3], new SplitBody([4])));
        await ExpectAsync([1, 2]);
    }

    private async Task ExpectAsync(byte[] payload)
    {
        var frame = new byte[Frames.Header + payload.Length];
        await _connection.Reader.AsStream().ReadExactlyAsync(frame).AsTask().WaitAsync(Hang.Limit);
        Assert.Equal(frame.Length, Framing.First(frame));
        Assert.True(frame.AsSpan(Frames.Header).SequenceEqual(payload));
    }
}
