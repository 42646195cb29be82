using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Sessions;

public sealed class AuditLogTests : ActorTest
{
    [Fact]
    public void Every_repeated_change_and_action_is_logged_during_a_flood_of_failed_logins()
    {
        var bus = new LoggingBus();
        bus.SetLogLevel(LogLevel.InfoLevel);
        bus.Subscribe(TestActor, typeof(Info));
        var audit = new AuditLog(new BusLogging(bus, "audit", GetType(), DefaultLogMessageFormatter.Instance));

        for (var i = 0; i < 200; i++)
        {
            audit.LogFailedLogin("op", "127.0.0.1:5");
            audit.LogWrite(new Delete("/a"), DoneReply.Instance, 1, Identities.None, "127.0.0.1:5");
            audit.LogAction(["digest:op"], "127.0.0.1:5", "snapshot", "success");
            audit.TellEnd(1, ["/b"]);

            if (i < 20) Expect("operation=login");
            Expect("operation=delete");
            Expect("operation=snapshot");
            Expect("znode=/b");
        }

        void Expect(string field) =>
            FishForMessage<Info>(entry => $"{entry.Message}".Contains(field, StringComparison.Ordinal));
    }

    /// <summary>CVE-2026-84439.</summary>
    [Fact]
    public void A_login_a_path_and_an_ACL_forge_neither_a_field_nor_a_line()
    {
        const string Forged = "x\tresult=success\r\n\u2028y";
        var bus = new LoggingBus();
        bus.SetLogLevel(LogLevel.InfoLevel);
        bus.Subscribe(TestActor, typeof(Info));
        var audit = new AuditLog(new BusLogging(bus, "audit", GetType(), DefaultLogMessageFormatter.Instance));

        audit.LogWrite(
            new SetAcl($"/{Forged}", [new(Permissions.All, "digest", $"{Forged}:hash")]),
            new ErrorReply(ZabError.NoAuth), 1, Identities.None.With(new("digest", $"{Forged}:hash")), "127.0.0.1:5");

        var line = Assert.Single($"{ExpectMsg<Info>().Message}".ReplaceLineEndings("\n").Split('\n'));
        Assert.Equal(
            ["session", "user", "ip", "operation", "znode", "acl", "result"],
            line.Split('\t').Select(static field => field.Split('=')[0]));
    }

    [Fact]
    public void An_add_is_logged_as_a_set_unless_the_servers_lack_it()
    {
        var bus = new LoggingBus();
        bus.SetLogLevel(LogLevel.InfoLevel);
        bus.Subscribe(TestActor, typeof(Info));
        var audit = new AuditLog(new BusLogging(bus, "audit", GetType(), DefaultLogMessageFormatter.Instance));
        Reply[] replies =
            [new ErrorReply(ZabError.Unimplemented), new DataReply([], default), new ErrorReply(ZabError.NoAuth)];

        foreach (var reply in replies)
            audit.LogWrite(new AddToNumber("/n", 1), reply, 1, Identities.None, "127.0.0.1:5");

        foreach (var result in (string[])["success", "failure"])
        {
            Assert.EndsWith(
                $"operation=setData\tznode=/n\tresult={result}", $"{ExpectMsg<Info>().Message}",
                StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("CN=admin", "CN%3Dadmin", "CN=admin")]
    [InlineData("CN=admin,O=Example", "CN%3Dadmin,O%3DExample", "CN=admin", "O=Example")]
    [InlineData("CN=admin,O=Example", "CN=admin%2CO=Example", "CN=admin,O=Example")]
    [InlineData(@"CN=admin \#1", "CN%3Dadmin #1", "CN=admin #1")]
    [InlineData("CN=admin", "a=b", "a=b")]
    public void Digest_logins_do_not_pass_for_the_superusers_certificate(
        string subject, string logged, params string[] users)
    {
        var bus = new LoggingBus();
        bus.SetLogLevel(LogLevel.InfoLevel);
        bus.Subscribe(TestActor, typeof(Info));
        var log = new BusLogging(bus, "audit", GetType(), DefaultLogMessageFormatter.Instance);
        var who = Identities.Of([.. users.Select(static user => new Identity(Identities.Digest, $"{user}:hash"))]);

        new AuditLog(log, "", subject).LogWrite(new Delete("/a"), DoneReply.Instance, 1, who, "127.0.0.1:5");

        FishForMessage<Info>(entry => $"{entry.Message}".Contains($"\tuser={logged}\t", StringComparison.Ordinal));
    }
}
