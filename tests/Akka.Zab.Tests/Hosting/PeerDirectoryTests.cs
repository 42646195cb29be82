using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Hosting;
using Akka.Zab.Protocol;
using Akka.Zab.Remoting;

namespace Akka.Zab.Tests.Hosting;

/// <summary>
/// Whom server 1 may contact. A number's last two digits are a port: the site, and the server's id. Its hundreds
/// select the host. Nothing is sent.
/// </summary>
public sealed class PeerDirectoryTests : IDisposable
{
    private static readonly int[] Original = [11, 12, 13], Copy = [21, 22, 23], OnOtherHost = [111, 112, 113];

    private readonly string _folder = Directory.CreateTempSubdirectory("zab-").FullName;
    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)ActorSystem.Create("zab", $$"""
        akka { loglevel = ERROR, actor.provider = remote, remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 } }
        {{MemberAdapter.Settings}}
        """);

    public void Dispose()
    {
        _system.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData(21, 12, 13)]
    [InlineData(21, 22, 13)]
    [InlineData(21, 22)]
    public void A_copy_stays_apart_after_corrections_removals_and_restarts(params int[] corrected)
    {
        var directory = Start(Copy, [11, 12, 13, 14], Original);
        Assert.Equal([22, 23], Contacts(directory));

        directory.Update(Configuration(corrected));

        Assert.Equal([22, 23], Contacts(directory));
        Assert.Equal([22, 23], Contacts(Start(Copy, Original, corrected)));
        Assert.Equal([22, 23], Contacts(Start(Copy, corrected)));
    }

    [Fact]
    public void The_seed_nodes_of_a_copy_are_its_own_present_members()
    {
        var directory = Start(Copy, Original);
        Assert.Equal([22, 23], directory.Members.Select(static address => address.Port!.Value % 100).Order());

        directory.Update(Configuration([21, 22]));

        Assert.Equal(22, Assert.Single(directory.Members).Port % 100);
    }

    [Fact]
    public void The_copy_of_a_server_that_is_no_member_stays_apart() =>
        Assert.Equal([22, 23], Contacts(Start(Copy, [[12, 13]])));

    [Fact]
    public void An_empty_server_beside_copies_stays_apart()
    {
        var directory = Start(Copy);

        directory.Update(Configuration(Original));

        Assert.Equal([22, 23], Contacts(directory));
    }

    [Fact]
    public void A_member_is_located_by_the_settings_or_nowhere() => Assert.Equal(
        [21, 22, null],
        Configuration(Original).Members.Select(Start([21, 22], Original).Locate).Select(one => one?.Port));

    [Fact]
    public void A_copy_on_another_host_stays_apart_although_it_has_the_same_ports()
    {
        var directory = Start(OnOtherHost, Original);

        Assert.Equal([112, 113], Contacts(directory));
        Assert.Equal(Configuration(OnOtherHost).Members, Configuration(Original).Members.Select(directory.Locate));
    }

    [Fact]
    public void A_caller_from_a_former_address_must_authenticate_as_a_server()
    {
        var guard = GuardedTransport.GuardOf(_system)!;

        Start(Copy, Original);

        Assert.All([12, 13, 22, 23], server => Assert.True(guard.IsServer(AddressOf(server)), $"{server}"));
        Assert.False(guard.IsServer(AddressOf(14)));
    }

    [Fact]
    public void Only_a_call_from_the_original_ends_the_separation()
    {
        var directory = Start(Copy, Original);

        directory.HasFound(2, PeerAt(22));
        Assert.Equal([22, 23], Contacts(directory));

        directory.HasFound(2, PeerAt(12));
        Assert.Equal([12, 13, 22, 23], Contacts(directory));
        Assert.Equal([12, 13, 22, 23], Contacts(Start(Copy, Original, [21, 12, 13])));
    }

    [Fact]
    public void A_proposal_allows_the_address_to_which_a_server_returns()
    {
        int[] returned = [21, 12, 23];
        var directory = Start(Copy, Original);
        directory.Update(Configuration(Copy));
        directory.Update(Configuration(returned));
        Assert.Equal([22, 23], Contacts(directory));

        directory.OnProposed(Configuration(Copy), Configuration(returned));

        Assert.Equal([12, 22, 23], Contacts(directory));
        Assert.Equal([12, 22, 23], Contacts(Start(Copy, Original, Copy, returned)));
    }

    [Fact]
    public void A_proposal_allows_no_address_that_it_only_repeats()
    {
        var directory = Start(Copy, Original);

        directory.OnProposed(Configuration(Original), Configuration([11, 22, 13]));

        Assert.Equal([22, 23], Contacts(directory));
    }

    [Fact]
    public void Settings_that_name_an_original_count_as_a_move()
    {
        Start(Copy, Original);

        Assert.Equal([12, 13, 23], Contacts(Start([21, 12, 23], Original)));
    }

    [Fact]
    public void A_file_that_could_not_be_written_is_written_with_the_next_configuration()
    {
        var obstacle = Directory.CreateDirectory(Path.Combine(_folder, "former-addresses.partial"));
        var directory = Start(Copy, Original);
        Assert.Equal([22, 23], Contacts(directory));

        obstacle.Delete();
        directory.Update(Configuration([21, 12, 13]));

        Assert.Equal([22, 23], Contacts(Start(Copy, [[21, 12, 13]])));
    }

    private static Address AddressOf(int server) => new("akka.tcp", "zab", $"127.0.{server / 100}.1", server % 100);

    private static Ensemble Configuration(int[] servers) => new(
        [
            .. from server in servers
               let address = AddressOf(server)
               select new Member(server % 10, MemberRole.Participant) { Host = address.Host!, Port = server % 100 },
        ],
        version: 1);

    private static int[] Contacts(PeerDirectory directory) =>
    [
        .. directory.Others.Values.Concat(directory.Elsewhere).Concat(Enumerable.Range(1, 4).Select(directory.Peer))
            .Select(peer => ((IActorRef)peer).Path.Address).Where(address => address.HasGlobalScope)
            .Select(address => Enumerable.Range(0, 200).Single(server => AddressOf(server) == address))
            .Distinct().Order(),
    ];

    private IActorRef PeerAt(int server) => _system.Provider.ResolveActorRef($"{AddressOf(server)}/user/peer");

    private PeerDirectory Start(int[] named, params int[][] stored)
    {
        var members = named.Select(server => $"{{ id = {server % 10}, address = \"{AddressOf(server)}\" }}");
        var directory = new PeerDirectory(_system, ZabSettings.Read(ConfigurationFactory.ParseString($$"""
            akka.zab { server-id = 1, data-dir = "{{_folder.Escaped()}}", members = [{{string.Join(", ", members)}}] }
            """)));
        if (stored is [.., var latest]) directory.OnRecovered(Configuration(latest));
        foreach (var servers in stored) directory.Update(Configuration(servers));
        return directory;
    }
}
