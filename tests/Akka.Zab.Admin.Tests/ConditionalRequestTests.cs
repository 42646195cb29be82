namespace Akka.Zab.Admin.Tests;

[Trait("Tier", "System"), Collection(nameof(SharedAdminServer))]
public sealed class ConditionalRequestTests(SharedAdminServer shared) : IAsyncLifetime
{
    private const string Past = "Sat, 01 Jan 2000 00:00:00 GMT", Future = "Fri, 01 Jan 2100 00:00:00 GMT";

    private readonly string _parent = shared.NewPath();

    public async Task InitializeAsync()
    {
        await shared.Root.CreateAsync(_parent, []);
        await SendAsync("POST /znodes/a");
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task One_of_several_writes_with_the_same_tag_succeeds()
    {
        var condition = ("If-Match", await TagAsync());

        var statuses = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => SendAsync("PUT /znodes/a", condition)));

        Assert.Equal([200, 412, 412, 412], statuses.Order());
    }

    [Fact]
    public async Task A_tag_does_not_match_a_recreated_znode_or_a_new_acl()
    {
        var condition = ("If-Match", await TagAsync());
        Assert.Equal(200, await SendAsync("DELETE /znodes/a", condition));
        Assert.Equal(404, await SendAsync("PUT /znodes/a", condition));
        await SendAsync("POST /znodes/a");
        Assert.Equal(412, await SendAsync("PUT /znodes/a", condition));
        Assert.Equal(412, await SendAsync("DELETE /znodes/a", condition));

        await SendAsync("PUT /znodes/a");
        condition = ("If-Match", await TagAsync());
        var body = new { acl = new[] { new { permissions = "cdrwa", scheme = "world", id = "anyone" } } };
        Assert.Equal(200, (await shared.Server.SendAsync(Own("PUT /znodes/a"), body, condition)).Status);
        Assert.Equal(412, (await shared.Server.SendAsync(Own("PUT /znodes/a"), body, condition)).Status);

        // A number is compared with the version of the ACL, which is 1, and not with that of the data.
        await SendAsync("PUT /znodes/a");
        Assert.Equal(412, (await shared.Server.SendAsync(Own("PUT /znodes/a"), body, ("If-Match", "\"2\""))).Status);
        Assert.Equal(200, (await shared.Server.SendAsync(Own("PUT /znodes/a"), body, ("If-Match", "\"1\""))).Status);
    }

    [Fact]
    public async Task A_new_child_changes_a_read_but_fails_no_write()
    {
        var tag = await TagAsync();
        await SendAsync("POST /znodes/a/child");

        Assert.Equal(200, await SendAsync("GET /znodes/a", ("If-None-Match", tag)));
        Assert.Equal(200, await SendAsync("PUT /znodes/a", ("If-Match", tag)));
    }

    [Fact]
    public async Task Each_header_is_evaluated()
    {
        (string, string, string, int)[] cases =
        [
            ("PUT /znodes/a", "If-Match", "\"0\"", 200), ("PUT /znodes/a", "If-Match", "0", 412),
            ("PUT /znodes/a", "If-Match", "*", 200), ("PUT /znodes/a", "If-Match", "\"x\", TAG", 200),
            ("PUT /znodes/a", "If-Match", "W/TAG", 412), ("PUT /znodes/a", "If-Match", "", 412),
            ("PUT /znodes/a?version=0", "If-Match", "TAG", 412), ("POST /znodes/b", "If-Match", "*", 412),
            ("POST /znodes/b", "If-None-Match", "*", 201), ("POST /znodes/b", "If-None-Match", "*", 412),
            ("PUT /znodes/a", "If-None-Match", "*", 412), ("PUT /znodes/a", "If-None-Match", "\"x\"", 200),
            ("GET /znodes/a", "If-None-Match", "W/TAG", 304), ("GET /znodes/a", "If-None-Match", "*", 304),
            ("GET /znodes/a?children", "If-Match", "TAG", 200), ("GET /znodes/a?acl", "If-Match", "TAG", 200),
            ("PUT /znodes/a", "If-Unmodified-Since", Past, 412), ("PUT /znodes/a", "If-Unmodified-Since", Future, 200),
            ("PUT /znodes/a", "If-Unmodified-Since", "soon", 412), ("PUT /znodes/a", "If-Modified-Since", Future, 200),
            ("GET /metrics", "If-Match", "*", 200), ("GET /metrics", "If-Unmodified-Since", Past, 200),
            ("GET /commands/srst", "If-None-Match", "*", 304),
        ];

        foreach (var (request, header, value, expected) in cases)
        {
            var condition = (header, value.Replace("TAG", await TagAsync()));
            var status = expected == 412
                ? await shared.WithoutChangeAsync(() => SendAsync(request, condition))
                : await SendAsync(request, condition);
            Assert.Equal((request, header, value, expected), (request, header, value, status));
        }
    }

    /// <summary>Moves a request's path below this test's own znode.</summary>
    private string Own(string request) => request.Replace("/znodes", $"/znodes{_parent}");

    private async Task<int> SendAsync(string request, params (string, string)[] headers) =>
        (await shared.Server.SendAsync(Own(request), new { text = "value" }, headers)).Status;

    private async Task<string> TagAsync()
    {
        using var response = await shared.Server.Http.GetAsync(Own("/znodes/a"));
        Assert.NotNull(response.Headers.ETag);
        return response.Headers.ETag.Tag;
    }
}
