using Akka.Zab.Client;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Sessions;

namespace Akka.Zab.Tests.Sessions;

public sealed class ReadWindowTests
{
    private readonly ReadWindow _window = new();

    [Theory]
    [InlineData(1, 100_000)]
    [InlineData(1000, 1)]
    [InlineData(100, 100)]
    public void Only_a_client_that_exceeds_its_window_is_refused_and_only_large_reads(int reads, int length)
    {
        var multi = new MultiRead([.. Enumerable.Repeat(new GetData(new string('/', length)), reads)]);
        var measured = new MessageRegistry(null, ClientMessageRegistry.Formats).Measure(multi);

        var taken = Enumerable.Range(1, 10_000).Count(id => _window.TryTake(id, multi));

        Assert.InRange(taken * measured, ClientLink.Window, 2L * ClientLink.Window);
        Assert.True(_window.TryTake(20_000, new GetData("/a")));
        _window.Release(1);
        Assert.True(_window.TryTake(20_001, multi));
    }
}
