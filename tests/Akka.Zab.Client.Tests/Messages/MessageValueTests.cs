using System.Globalization;
using System.Text;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;

namespace Akka.Zab.Client.Tests;

/// <summary>Messages compare and print by value, so that a <c>TestProbe</c> can expect them.</summary>
public class MessageValueTests
{
    private const int MaxLine = 3000;

    private static readonly string?[] MessageNamespaces =
        [typeof(AcquireLock).Namespace, typeof(BecomeLeader).Namespace];

    public static TheoryData<Type> Messages => [.. typeof(Request).Assembly.GetExportedTypes().Where(IsMessage)];

    [Theory]
    [MemberData(nameof(Messages))]
    public void Every_property_of_a_message_is_compared_and_printed_by_value(Type type)
    {
        var (some, copies) = (MessageVariants.Of(type), MessageVariants.Of(type));
        var lines = Array.ConvertAll(some, message => $"{message}");

        for (var i = 0; i < some.Length; i++)
        {
            Assert.True(some[i]!.Equals(copies[i]), $"{lines[i]} differs from its copy. Use MessageValue.");
            Assert.Equal(some[i]!.GetHashCode(), copies[i]!.GetHashCode());
            Assert.Equal(lines[i], $"{copies[i]}");
            Assert.StartsWith(type.Name, lines[i]);
            Assert.InRange(lines[i].Length, 1, MaxLine);
            Assert.False(some[i]!.Equals(null));
            for (var other = 0; other < i; other++)
            {
                Assert.False(some[i]!.Equals(copies[other]), $"{lines[i]} equals {lines[other]}.");
                Assert.True(lines[i] != lines[other], $"Two messages print as {lines[i]}. Use MessageLine.");
            }
        }
    }

    [Fact]
    public void The_search_finds_every_kind_of_message() => Assert.All(
        [
            typeof(SetData), typeof(MultiReply), typeof(WatchEvent), typeof(CorrelatedReply), typeof(LockLost),
            typeof(LostLeadership), typeof(ConnectionStateChanged),
        ],
        type => Assert.True(IsMessage(type), type.Name));

    [Fact]
    public void A_message_prints_as_it_is_written() => Assert.Equal(
        """Multi { Operations = [SetData { Path = "/price", Data = null, Version = -1 }, """
        + """SetAcl { Path = "/a\u000a", Acl = [Acl { Permissions = All, Scheme = "world", Id = "anyone" }], """
        + "Version = 2 }] }",
        $"{new Multi([new SetData("/price", null), new SetAcl("/a\n", Acl.Open, 2)])}");

    [Fact]
    public void A_message_prints_only_the_length_and_a_fingerprint_of_its_data()
    {
        var secret = "hunter2"u8.ToArray();
        var set = new SetData("/a", secret);

        Assert.All<object>(
            [
                set, new Multi([new Create("/a", secret, Acl.Open)]), new MultiReply([new DataReply(secret, default)]),
                new CorrelatedRequest("1", set), new FollowedState("/a", ("/a", secret)),
                new JoinGroup("/a", "b", Actor.ActorRefs.Nobody) { Data = secret },
            ],
            message =>
            {
                AssertHides(message);
                Assert.Matches(@"Data = 7 bytes \(hidden, #[0-9a-f]{8}\)", $"{message}");
            });
    }

    [Fact]
    public void The_kind_of_a_list_is_irrelevant()
    {
        var reply = new PathsReply(["/a"]);
        var listed = reply with { Paths = new List<string> { "/a" } };

        Assert.True(reply == listed);
        Assert.Equal((reply.GetHashCode(), $"{reply}"), (listed.GetHashCode(), $"{listed}"));
    }

    [Fact]
    public void An_error_equals_one_that_a_test_can_write()
    {
        var (written, explained) = (new ErrorReply(ZabError.NoAuth), new ErrorReply(ZabError.NoAuth) { Detail = "a" });

        Assert.Equal((written, written.GetHashCode()), (explained, explained.GetHashCode()));
    }

    [Fact]
    public void Null_and_empty_text_print_differently()
    {
        Assert.NotEqual($"{new GetChildrenPage("/", null, 1)}", $"{new GetChildrenPage("/", "", 1)}");
        Assert.NotEqual($"{new Reconfigure(null, "1", null)}", $"{new Reconfigure(null, "1", "")}");
    }

    [Fact]
    public void Long_parts_are_shortened_at_every_level()
    {
        Assert.Contains("1048576 bytes", $"{Nested("x")[0]}");
        Assert.Contains("100000 in all", $"{new PathsReply([.. Enumerable.Repeat("/a", 100_000)])}");
        Assert.All(Nested("x").Zip(Nested("y")), pair =>
        {
            Assert.InRange($"{pair.First}".Length, 1, MaxLine);
            Assert.NotEqual($"{pair.First}", $"{pair.Second}");
        });

        static object[] Nested(string end)
        {
            var name = new string('\n', 20_000) + end;
            var create = new Create(name, new byte[1 << 20], [.. Enumerable.Repeat(new Acl(0, name, name), 20)]);
            var children = new ChildrenReply([.. Enumerable.Repeat(name, 20)], default);
            return [create, new Multi([create, new Delete(name)]), new MultiReply([children, children])];
        }
    }

    [Fact]
    public void A_hash_code_reads_only_the_start_of_a_list()
    {
        var names = new CountedList(100_000);

        _ = (new ChildrenReply([], default) with { Names = names }).GetHashCode();

        Assert.InRange(names.Read, 1, 100);
    }

    [Fact]
    public void Messages_that_differ_in_a_credential_print_differently_without_showing_it()
    {
        Assert.All(Carrying("hunter2").Zip(Carrying("hunter3")), pair =>
        {
            AssertHides(pair.First);
            Assert.NotEqual($"{pair.First}", $"{pair.Second}");
        });
        Assert.Contains("bob:", $"{new Acl(Permissions.All, "digest", "bob:hunter2")}");
        Assert.Contains("fe80::1", $"{new Acl(Permissions.All, "ip", "fe80::1")}");
        Assert.Contains("\"bob\"", $"{new WhoAmIReply([new Identity("digest", "bob")])}");

        static object[] Carrying(string secret)
        {
            var auth = new AddAuth("digest", Encoding.UTF8.GetBytes(secret));
            Acl[] acl = [new(Permissions.All, "digest", $"bob:{secret}")];
            return
            [
                auth, new CorrelatedRequest("1", auth), acl[0], new Multi([new Create("/a", [], acl)]),
                new SetAcl("/a", acl), new AclReply(acl, default), new WhoAmIReply([new("digest", $"bob:{secret}")]),
                new Acl(Permissions.All, "digest", secret), new Acl(Permissions.All, "auth", $"bob:{secret}"),
                new Acl(Permissions.All, "Digest", $"bob:{secret}"),
            ];
        }
    }

    [Fact]
    public void The_messages_of_a_login_show_no_credential()
    {
        var secret = "hunter2"u8.ToArray();

        Assert.All<object>(
            [
                new SaslLogin(secret), new SaslReply(secret), new MultiReply([new SaslReply(secret)]),
                new Connect(1, secret, 1, 1), new Connected(1, secret, 1, Actor.ActorRefs.Nobody),
            ],
            AssertHides);
    }

    private static bool IsMessage(Type type) => MessageVariants.IsRecord(type) && !type.IsAbstract
        && type != typeof(ZabClientActorOptions)
        && (type.IsAssignableTo(typeof(IZabMessage)) || MessageNamespaces.Contains(type.Namespace)
            || type == typeof(ConnectionStateChanged));

    private static void AssertHides(object message)
    {
        var bytes = "hunter"u8.ToArray();
        string[] forms =
        [
            "hunter", Convert.ToHexString(bytes), Convert.ToBase64String(bytes),
            string.Join(", ", bytes.Select(one => one.ToString(CultureInfo.InvariantCulture))),
        ];
        Assert.All(forms, form => Assert.DoesNotContain(form, $"{message}", StringComparison.OrdinalIgnoreCase));
    }

    private sealed class CountedList(int count) : IReadOnlyList<string>
    {
        public int Read { get; private set; }

        public int Count => count;

        public string this[int index] => $"{Read++}";

        public IEnumerator<string> GetEnumerator() => Enumerable.Range(0, count).Select(i => this[i]).GetEnumerator();

        System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
