using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;

namespace Akka.Zab.Admin.Tests;

/// <summary>The authors of writes that arrive on the client port and the HTTP port.</summary>
[Trait("Tier", "System")]
public class AuthorTests
{
    [Fact]
    public async Task Writes_on_both_ports_are_journalled_with_the_address_and_login()
    {
        await using var server = await AdminServer.StartAsync($"akka.zab.acl.super-digest = \"{DigestId.Of("root:secret"u8)}\"");
        await using (var zab = await ZabClient.ConnectAsync(server.Clients))
        {
            await zab.AddAuthAsync("digest", "alice:hunter2"u8.ToArray());
            await zab.CreateAsync("/port", []);
        }

        using var request = new HttpRequestMessage(HttpMethod.Post, "/znodes/http")
        {
            Content = new StringContent("{}", Encoding.UTF8, "application/json"),
            Headers = { Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String("root:secret"u8)) },
        };
        using var response = await server.Http.SendAsync(request);
        Assert.Equal(HttpStatusCode.Created, response.StatusCode);

        var history = (await server.Pages.Member.Actors).History;
        var journal = await history.Ask<JournalPart>(new ReadJournal(0, 0, int.MaxValue), Hang.Limit);
        var authors = journal.Batches.SelectMany(AuthorCodec.Decode).OfType<TxnAuthor>().ToList();
        Assert.All(authors, author => Assert.Equal("127.0.0.1", author.Address));
        // A session is opened before its client logs in.
        Assert.Equal(
            ["", "digest:alice", "digest:alice", "", "digest:root super"],
            authors.Take(5).Select(author => string.Join(' ', author.Identities)));
    }
}
