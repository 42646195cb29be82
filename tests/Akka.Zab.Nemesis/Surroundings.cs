using System.Data.Common;
using System.Net;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Akka.Zab.Nemesis;

/// <summary>What the servers of a round rest on, beside their disks and their network.</summary>
/// <param name="Servers">The ids of all.</param>
/// <param name="Certificates">Who gives them certificates; null if they speak without TLS.</param>
/// <param name="Database">Where their journals and snapshots are; null if they are on their disks.</param>
/// <param name="Limits">How much may be said at once.</param>
/// <param name="HasSecret">Whether the servers prove to each other that they are servers.</param>
/// <param name="HasOwnTransport">Whether Akka.Remote speaks over the product's own transport, or over Akka.NET's.</param>
internal sealed record Surroundings(
    IReadOnlyList<int> Servers, ServerCertificates? Certificates, PostgresServer? Database, Limits Limits, bool HasSecret,
    bool HasOwnTransport)
{
    public const int ClientPort = 2181;

    const string AkkasTransport = """transport-class = "Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote" """;

    /// <summary>As the seed says, and the machine can.</summary>
    public static Surroundings For(int seed, IReadOnlyList<int> servers)
    {
        var certificates = seed % 2 == 0 ? new ServerCertificates() : null;
        foreach (var server in servers) certificates?.Issue(server, isValid: true);
        var hasDatabase = seed % 3 == 0 && PostgresServer.Programs is not null;
        return new Surroundings(
            servers, certificates, hasDatabase ? PostgresServer.Start("10.77.0.0/16") : null,
            seed % 4 < 2 ? Limits.Usual : Limits.Least, HasSecret: seed % 5 > 1,
            // Akka.NET's ends the process when a handshake of TLS fails.
            HasOwnTransport: certificates is not null || seed % 7 > 2);
    }

    public override string ToString() =>
        $"{(Certificates is null ? "no TLS" : "TLS")}, {(Database is null ? "SQLite" : "PostgreSQL")}, "
        + $"{(Limits == Limits.Usual ? "usual" : "least")} limits, {(HasSecret ? "a" : "no")} secret, "
        + $"{(HasOwnTransport ? "own" : "Akka.NET's")} transport";

    /// <summary>The settings of a server.</summary>
    public string Hocon(int server)
    {
        var scheme = Certificates is null ? "akka.tcp" : "akka.ssl.tcp";
        var members = string.Join(", ", Servers.Select(id =>
            $$"""{ id = {{id}}, address = "{{scheme}}://zab@{{Network.AddressOf(id)}}:4051" }"""));
        return $$"""
            {{Limits.Hocon}}
            akka.zab {
              secret = "{{(HasSecret ? "what the servers of a run know" : "")}}"
              server-id = {{server}}
              members = [{{members}}]
              tick-time = 200ms
              sync-limit = 10
              init-limit = 50
              # The whole history stays, for the checks.
              history-on-disk = 8GiB
              snapshot.every-transactions = 500
              client-port { host = "{{Network.AddressOf(server)}}", port = {{ClientPort}} }
              {{Store("journal", server)}}
              {{Store("snapshots", server)}}
            }
            akka.remote.dot-netty.tcp {
              hostname = "{{Network.AddressOf(server)}}"
              port = 4051
              {{(HasOwnTransport ? "" : AkkasTransport)}}
              {{Tls(server)}}
            }
            """;
    }

    /// <summary>Connects to where a server's journal is.</summary>
    /// <param name="file">Its file, if it is one; it is only read.</param>
    public DbConnection ConnectTo(string file) => Database is null
        ? new SqliteConnection($"Data Source={file};Mode=ReadOnly;Pooling=False")
        : new NpgsqlConnection(Connection(IPAddress.Loopback));

    /// <summary>Ends every connection to the database, as an administrator does.</summary>
    public void Disconnect()
    {
        using var connection = new NpgsqlConnection($"{Connection(IPAddress.Loopback)};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid <> pg_backend_pid()";
        command.ExecuteNonQuery();
    }

    string Store(string name, int server) => Database is null ? "" : $$"""
        {{name}} {
            provider-name = "PostgreSQL.15"
            connection-string = "{{Connection(Network.MiddleOf(server))}};Maximum Pool Size=10"
          }
        """;

    string Connection(IPAddress address) =>
        $"Host={address};Port={Database!.Port};Database=postgres;Username=tester";

    string Tls(int server) => Certificates is null ? "" : $$"""
        enable-ssl = true
          ssl { certificate.path = "{{Certificates.FileOf(server)}}", authorities = "{{Certificates.Root}}" }
        """;
}
