using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Tests.Sessions;

public sealed class ClientDirectoryTests
{
    private const long Request = (7L << 32) + 1;

    private readonly FakeTimeProvider _time = new();
    private readonly LogLines _log = new();
    private readonly TreeEdit _edit = ZnodeTree.Empty.Edit();
    private ClientDirectory _clients;

    public ClientDirectoryTests() => _clients = new(2, _time, new ExpiryLog(_log, _time), hasAuthors: true);

    [Theory]
    [InlineData(true, "ended 4 s earlier")]
    [InlineData(false, "was still open")]
    public void An_expiry_names_the_client_and_its_first_znodes(bool disconnects, string connection)
    {
        Open(1, "/a", "/b", "/c", "/d", "/e", "/f", "/g");
        var client = Connect(1);
        if (disconnects) client.Disconnect(ClientRecord.NowMs(_time) + 1000);
        _time.Advance(TimeSpan.FromSeconds(5));
        Apply(1, 0, new MultiTxn([new DeleteTxn("/g")]));
        Close(1);
        Assert.Equal(
            "Session 0x1 has expired after its timeout of 4 s. Client: 10.0.0.7:50 (sasl:ann). Server 2 last heard "
            + $"from it 5 s earlier; its connection {connection}. Ephemeral znodes: /a, /b, /c, /d, /e and 2 more.",
            Assert.Single(_log.All));
    }

    [Fact]
    public void A_client_that_was_heard_within_its_timeout_is_not_blamed()
    {
        Open(1);
        Connect(1);
        Close(1);
        Assert.Contains("The leader did not learn of that contact in time.", Assert.Single(_log.All));
    }

    [Fact]
    public void A_client_that_moved_is_named_from_the_transaction_log()
    {
        Open(1);
        Connect(1);
        Apply(1, (8L << 32) + 1, new OpenSessionTxn([1], 4000), "10.0.0.8");
        Close(1);
        Assert.Contains("Client: 10.0.0.8; only the server that it last used knows", Assert.Single(_log.All));
    }

    [Theory]
    [InlineData(true, "0x1 was closed by an operator.")]
    [InlineData(false, "4 s, or was closed by an operator.")]
    public void A_close_by_an_operator_is_not_blamed_on_the_client(bool hasAuthors, string text)
    {
        _clients = new ClientDirectory(2, _time, new ExpiryLog(_log, _time), hasAuthors);
        Open(1);
        Apply(1, 0, new CloseSessionTxn([]), hasAuthors ? "127.0.0.1" : null);
        Assert.Contains(text, Assert.Single(_log.All));
    }

    [Fact]
    public void A_close_by_the_client_leaves_nothing()
    {
        Open(1);
        Connect(1);
        Apply(1, Request, new CloseSessionTxn([]));
        Assert.True(_clients.Snapshot() is ([], []));
        Assert.Empty(_log.All);
    }

    [Fact]
    public void A_local_session_is_named()
    {
        Connect(1);
        _clients.ExpireLocal(1);
        Assert.StartsWith("Local session 0x1 has expired after its timeout of 4 s. Client: 10.0.0.7:50", _log.All[0]);
    }

    [Fact]
    public void A_mass_expiry_is_counted_and_does_not_hide_a_lock_holder()
    {
        for (var session = 1; session <= 10_000; session++)
        {
            Open(session, session == 5000 ? ["/lock"] : []);
            Connect(session);
            Close(session);
        }
        _time.Advance(LimitedLog.EventInterval);
        _clients.Tick();
        _clients.Tick();
        Assert.Equal(22, _log.All.Count);
        Assert.EndsWith("/lock.", _log.All[^2]);
        Assert.StartsWith("9979 more sessions have expired.", _log.All[^1]);
        Assert.True(_clients.Snapshot() is ([], { Length: ExpiryLog.MaxKept } and [{ Session.Id: 10_000 }, ..]));
    }

    [Theory]
    [InlineData("ann:password", "digest:ann")]
    [InlineData("password", "digest:")]
    [InlineData("a\r\n\u001b\u2028[ERROR]:password", "digest:a[ERROR]")]
    [InlineData("a, super:password", "digest:a%2C super")]
    public void A_login_shows_no_secret_and_forges_nothing(string credentials, string shown) => Assert.Equal(
        shown,
        ClientText.Logins(ClientIdentities.With(Identities.None, Encoding.UTF8.GetBytes(credentials), ""), false));

    [Fact]
    public void A_path_is_bounded_and_stays_on_its_line()
    {
        Open(1, $"/a\u2028{new string('b', 100_000)}");
        Close(1);
        Assert.EndsWith($"/a{new string('b', 253)}....", _log.All[0], StringComparison.Ordinal);
    }

    private ClientRecord Connect(long session)
    {
        var client = new ClientRecord(session, 7, "10.0.0.7:50", new RequestQueue(7), ClientRecord.NowMs(_time))
        {
            Logins = "sasl:ann",
            TimeoutMs = 4000,
        };
        _clients.Add(client);
        return client;
    }

    private void Open(long session, params string[] paths)
    {
        Apply(session, Request, new OpenSessionTxn([1], 4000), "10.0.0.7");
        foreach (var path in paths) Apply(session, Request, new CreateTxn(path, [], Acl.Open, session, 1));
    }

    private void Close(long session) =>
        Apply(session, 0, new CloseSessionTxn([.. _edit.EphemeralsOf(session).Order(StringComparer.Ordinal)]));

    private void Apply(long session, long request, Txn body, string? address = null)
    {
        var zxid = _edit.LastZxid + 1;
        var txn = new LoggedTxn(new TxnHeader(zxid, 0, session, request), body);
        var authors = AuthorCodec.Encode([address is null ? null : new TxnAuthor(address, [])]);
        _clients.Applying(txn, new TxnBatch(zxid, zxid, []) { Authors = authors }, _edit.Glance(), isServing: true);
        _edit.ApplyUnanswered(txn);
    }
}
