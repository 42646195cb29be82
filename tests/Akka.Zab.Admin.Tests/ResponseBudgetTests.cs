using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using Akka.Zab.Admin.Transfers;
using Akka.Zab.Admin.Znodes;
using Akka.Zab.Client;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Admin.Tests;

public sealed class ResponseBudgetTests
{
    private const int MiB = 1 << 20;

    private readonly FakeTimeProvider _time = new();
    private readonly List<HttpContext> _reported = [];
    private readonly ResponseBudget _budget;

    public ResponseBudgetTests() => _budget = new ResponseBudget(8 * MiB, _time, _reported.Add);

    [Fact]
    public void Above_the_limit_the_readers_that_have_stalled_for_a_second_are_dropped()
    {
        using var early = _budget.Open(new DefaultHttpContext(), new object(), 2 * MiB);
        var crowd = Crowd(10);
        Assert.DoesNotContain(crowd, static reader => reader.Request.IsAborted);

        _time.Advance(TimeSpan.FromMilliseconds(800));
        _ = new Reader(_budget, new object(), MiB);

        Assert.Equal([0, 1], Enumerable.Range(0, 10).Where(i => crowd[i].Request.IsAborted));
        Assert.Equal([crowd[0].Request.Http, crowd[1].Request.Http], _reported);
    }

    [Fact]
    public void Above_twice_the_limit_the_longest_stalled_readers_are_dropped_at_once()
    {
        using var early = _budget.Open(new DefaultHttpContext(), new object(), 2 * MiB);

        var crowd = Crowd(17);

        Assert.Equal([0, 1, 2], Enumerable.Range(0, 17).Where(i => crowd[i].Request.IsAborted));
    }

    [Fact]
    public void A_crowd_that_keeps_reading_is_not_dropped_up_to_twice_the_limit()
    {
        var crowd = new List<Reader>();
        while (crowd.Count < 15)
        {
            _time.Advance(TimeSpan.FromMilliseconds(450));
            crowd.Add(new Reader(_budget, new object(), MiB));
            Assert.DoesNotContain(crowd, static reader => reader.Request.IsAborted);
            crowd.ForEach(static reader => reader.ReadPiece());
        }
    }

    [Fact]
    public void Readers_of_one_array_count_it_once_but_their_own_buffers_too()
    {
        var value = new object();

        var readers = Enumerable.Range(0, 128).Select(_ => new Reader(_budget, value, MiB)).ToList();
        Assert.DoesNotContain(readers, static reader => reader.Request.IsAborted);

        _ = new Reader(_budget, value, MiB);
        Assert.Single(readers, static reader => reader.Request.IsAborted);
    }

    [Fact]
    public void Finished_responses_return_their_room_and_one_of_any_size_fits()
    {
        for (var i = 0; i < 100; i++) _budget.Open(new DefaultHttpContext(), new object(), MiB).Dispose();

        Reader[] readers = [new(_budget, new object(), 100 * MiB), .. Crowd(7)];

        Assert.DoesNotContain(readers, static reader => reader.Request.IsAborted);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_reader_of_4_kB_a_second_outlasts_a_crowd_that_stalls_more_briefly(bool isBeforeCrowd)
    {
        using var early = _budget.Open(new DefaultHttpContext(), new object(), isBeforeCrowd ? 0 : 2 * MiB);
        var steady = new Reader(_budget, new object(), MiB);
        if (!isBeforeCrowd)
        {
            _time.Advance(TimeSpan.FromSeconds(4));
            steady.ReadPiece();
        }

        for (var piece = 0; piece < 5; piece++)
        {
            Assert.True(Crowd(160)[^20].Request.IsAborted);
            steady.ReadPiece();
        }
        Assert.False(steady.Request.IsAborted);

        Crowd(1000);
        Assert.True(steady.Request.IsAborted);
    }

    [Theory]
    [InlineData("<a b=\"c\"/>\n")]
    [InlineData("aé€😀\u2028\0")]
    [InlineData(null)]
    public async Task A_value_in_pieces_has_the_same_json_as_in_one(string? text)
    {
        using var services = new ServiceCollection().AddSingleton(_budget).BuildServiceProvider();
        foreach (var count in (int[])[0, 1, 300, 3072, 3073, 6144, 20_000])
        {
            var data = text is null
                ? [.. Enumerable.Range(0, count + 1).Select(static i => (byte)~i)]
                : Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(text, count)));
            using MemoryStream expected = new(), actual = new();
            using (var writer = new Utf8JsonWriter(expected, new() { Indented = true, Encoder = ZnodeJson.Encoder }))
            {
                writer.WriteStartObject();
                writer.WriteString("path", "/a");
                if (text is null) writer.WriteBase64String("base64", data);
                else writer.WriteString("text", Encoding.UTF8.GetString(data));
                ZnodeJson.Add(writer, default(Stat));
                writer.WriteEndObject();
            }
            var http = new DefaultHttpContext { RequestServices = services, Response = { Body = actual } };

            await ZnodeResponse.Of("/a", data, default)(http, StatusCodes.Status200OK);

            Assert.Equal(Encoding.UTF8.GetString(expected.ToArray()), Encoding.UTF8.GetString(actual.ToArray()));
            Assert.Equal(expected.Length, http.Response.ContentLength);
        }
    }

    /// <summary>Readers of 1 MiB each that read nothing, and arrive at 40 a second.</summary>
    private List<Reader> Crowd(int count) =>
    [
        .. Enumerable.Range(0, count).Select(_ =>
        {
            _time.Advance(TimeSpan.FromMilliseconds(25));
            return new Reader(_budget, new object(), MiB);
        }),
    ];

    /// <summary>A client whose response waits for it after each piece.</summary>
    private sealed class Reader
    {
        private static readonly byte[] _body = new byte[MiB];

        private readonly Pipe _link = new(new PipeOptions(
            readerScheduler: PipeScheduler.Inline, writerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 1,
            resumeWriterThreshold: 1, useSynchronizationContext: false));

        public Reader(ResponseBudget budget, object content, long bytes)
        {
            Request.Http.Response.Body = _link.Writer.AsStream();
            _ = budget.Open(Request.Http, content, bytes).WriteAsync(_body).AsTask();
        }

        public FakeRequest Request { get; } = new();

        public void ReadPiece()
        {
            // Without a synchronization context, the response continues on this thread.
            var context = SynchronizationContext.Current;
            SynchronizationContext.SetSynchronizationContext(null);
            Assert.True(_link.Reader.TryRead(out var read));
            Assert.Equal(Download.PieceBytes, read.Buffer.Length);
            _link.Reader.AdvanceTo(read.Buffer.End);
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }
}
