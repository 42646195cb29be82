using System.IO.Pipelines;
using Akka.Zab.Admin.Transfers;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Admin.Tests;

public sealed class UploadBudgetTests
{
    private const int Size = 320_000, Start = 20_000;

    private readonly FakeTimeProvider _time = new();
    private readonly List<HttpContext> _reported = [];
    private readonly UploadBudget _budget;

    public UploadBudgetTests() => _budget = new UploadBudget(Size, _time, _reported.Add);

    [Theory]
    [InlineData(Size)]
    [InlineData(null)]
    public async Task A_paused_upload_is_dropped_after_a_second_for_the_newest_that_waits(int? declared)
    {
        var paused = new Upload(_budget, declared, Start);
        var (older, newest) = (new Upload(_budget, declared, Size), new Upload(_budget, declared, Size));

        _time.Advance(TimeSpan.FromMilliseconds(900));
        Assert.False(paused.Request.IsAborted);
        _time.Advance(TimeSpan.FromMilliseconds(100));

        Assert.True(paused.Request.IsAborted);
        Assert.Same(paused.Request.Http, Assert.Single(_reported));
        Assert.Equal(Size, await newest.FinishAsync());
        // A body that has been read waits for the ensemble, which is no stall of its client.
        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.False(newest.Request.IsAborted || older.Request.IsAborted);
        await newest.Request.EndAsync();
        Assert.Equal(Size, await older.FinishAsync());
    }

    [Theory]
    [InlineData(Size, 1, true)]
    [InlineData(null, 1, true)]
    [InlineData(Size, 10_000, false)]
    [InlineData(null, 10_000, false)]
    public void A_trickle_counts_as_a_stall_but_steady_progress_does_not(int? declared, int bytes, bool isDropped)
    {
        var slow = new Upload(_budget, declared, Start);
        _ = new Upload(_budget, Size, Size);

        for (var i = 0; i < 10; i++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(400));
            slow.Send(bytes);
        }

        Assert.Equal(isDropped, slow.Request.IsAborted);
    }

    [Fact]
    public async Task A_paused_upload_stays_while_no_large_one_waits()
    {
        var (paused, abandoned) = (new Upload(_budget, Size, Start), new Upload(_budget, Size, Start));
        await abandoned.Request.EndAsync();
        _ = new Upload(_budget, Size, 0);

        Assert.Equal(100, await new Upload(_budget, null, 100).FinishAsync());
        _time.Advance(TimeSpan.FromSeconds(5));

        Assert.False(paused.Request.IsAborted);
        paused.Send(Size - Start);
        Assert.Equal(Size, await paused.FinishAsync());
    }

    [Fact]
    public async Task Small_uploads_have_limited_room_of_their_own_beside_large_ones()
    {
        const int Small = Size / 4;
        _ = new Upload(_budget, Size, Start);

        var small = Enumerable.Range(0, 3).Select(_ => new Upload(_budget, Small, Small)).ToList();
        _ = new Upload(_budget, Size, Size);

        foreach (var upload in small[..2]) Assert.Equal(Small, await upload.FinishAsync());
        var third = small[2].FinishAsync();
        Assert.False(third.IsCompleted);
        await small[0].Request.EndAsync();
        Assert.Equal(Small, await third);
    }

    [Theory]
    [InlineData(null, UploadBudget.FreeBytes - 1, 1000)]
    [InlineData(20_000, 20_000, 24)]
    public async Task A_crowd_of_prompt_uploads_within_the_limit_does_not_wait(int? declared, int size, int count)
    {
        var crowd = Enumerable.Range(0, count).Select(_ => new Upload(_budget, declared, size)).ToList();

        foreach (var upload in crowd) Assert.Equal(size, await upload.FinishAsync());
    }

    [Fact]
    public async Task A_crowd_of_prompt_uploads_above_the_limit_needs_no_timer_and_is_not_dropped()
    {
        var crowd = Enumerable.Range(0, 100).Select(_ => new Upload(_budget, Size, Size)).ToList();

        await Task.WhenAll(crowd.Select(static async upload =>
        {
            Assert.Equal(Size, await upload.FinishAsync());
            await upload.Request.EndAsync();
        }));

        Assert.DoesNotContain(crowd, static upload => upload.Request.IsAborted);
    }

    private sealed class Upload
    {
        private readonly Pipe _link = new(new PipeOptions(
            readerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 0, useSynchronizationContext: false));

        private readonly Task<Stream> _body;

        public Upload(UploadBudget budget, int? declared, int sent)
        {
            (Request.Http.Request.ContentLength, Request.Http.Request.Body) = (declared, _link.Reader.AsStream());
            if (sent > 0) Send(sent);
            _body = budget.ReadAsync(Request.Http, CancellationToken.None);
        }

        public FakeRequest Request { get; } = new();

        public void Send(int bytes)
        {
            // Without a synchronization context, the read continues on this thread.
            var context = SynchronizationContext.Current;
            SynchronizationContext.SetSynchronizationContext(null);
            Assert.True(_link.Writer.WriteAsync(new byte[bytes]).AsTask().IsCompletedSuccessfully);
            SynchronizationContext.SetSynchronizationContext(context);
        }

        /// <summary>Ends the body, and returns the length that the server has read.</summary>
        public async Task<long> FinishAsync()
        {
            await _link.Writer.CompleteAsync();
            return (await _body.WaitAsync(Hang.Limit)).Length;
        }
    }
}
