using System.Data.Common;
using System.Net;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Akka.Zab.Nemesis;

/// <summary>The configuration of a round's servers, apart from their disks and network.</summary>
/// <param name="Servers">The server ids.</param>
/// <param name="Certificates">Null without TLS.</param>
/// <param name="Database">The PostgreSQL server for journals and snapshots; null for SQLite.</param>
/// <param name="Limits">The size limits.</param>
/// <param name="HasSecret">True if the servers authenticate each other with <c>akka.zab.secret</c>.</param>
/// <param name="HasOwnTransport">True for the product's transport, false for DotNetty.</param>
internal sealed record RoundSetup(
    IReadOnlyList<int> Servers, ServerCertificates? Certificates, PostgresServer? Database, Limits Limits, bool HasSecret,
    bool HasOwnTransport)
{
    public const int ClientPort = 2181;

    const string ShortTimers = "tick-time = 200ms, sync-limit = 10, init-limit = 50";

    const string DotNettyTransport = """transport-class = "Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote" """;

    /// <summary>True for the product's timers; false for short ones, which brief faults can exceed.</summary>
    public bool HasDefaultTimers { get; private init; }

    /// <summary>Derives the configuration from the seed. PostgreSQL is used only where it is installed.</summary>
    public static RoundSetup For(FaultMode mode, int seed, IReadOnlyList<int> servers)
    {
        var certificates = seed % 2 == 0 ? new ServerCertificates() : null;
        foreach (var server in servers) certificates?.Issue(server, isValid: true);
        var hasSecret = seed % 5 > 1;
        // With the low limits, a server that cannot write exhausts the buffers after a few megabytes.
        if (mode == FaultMode.Lasting)
            return new(servers, certificates, null, Limits.Low, hasSecret, true) { HasDefaultTimers = true };
        var hasDatabase = seed % 3 == 0 && PostgresServer.Programs is not null;
        return new RoundSetup(
            servers, certificates, hasDatabase ? PostgresServer.Start("10.77.0.0/16") : null,
            seed % 4 < 2 ? Limits.Default : Limits.Low, hasSecret,
            // DotNetty ends the process when a TLS handshake fails.
            HasOwnTransport: certificates is not null || seed % 7 > 2);
    }

    public override string ToString() =>
        $"{(Certificates is null ? "no TLS" : "TLS")}, {(Database is null ? "SQLite" : "PostgreSQL")}, "
        + $"{(Limits == Limits.Default ? "default" : "low")} limits, {(HasSecret ? "a" : "no")} secret, "
        + $"{(HasOwnTransport ? "own" : "Akka.NET's")} transport";

    /// <summary>The settings of a server.</summary>
    public string Hocon(int server)
    {
        var scheme = Certificates is null ? "akka.tcp" : "akka.ssl.tcp";
        var members = string.Join(", ", Servers.Select(id =>
            $$"""{ id = {{id}}, address = "{{scheme}}://zab@{{ServerNetwork.AddressOf(id)}}:4051" }"""));
        return $$"""
            {{Limits.Hocon}}
            akka.zab {
              secret = "{{(HasSecret ? "the shared secret of this run" : "")}}"
              server-id = {{server}}
              members = [{{members}}]
              {{(HasDefaultTimers ? "" : ShortTimers)}}
              # Keeps the whole history for the checks.
              history-on-disk = 8GiB
              snapshot.every-transactions = 500
              client-port { host = "{{ServerNetwork.AddressOf(server)}}", port = {{ClientPort}} }
              {{Store("journal", server)}}
              {{Store("snapshots", server)}}
            }
            akka.remote.dot-netty.tcp {
              hostname = "{{ServerNetwork.AddressOf(server)}}"
              port = 4051
              {{(HasOwnTransport ? "" : DotNettyTransport)}}
              {{Tls(server)}}
            }
            """;
    }

    /// <summary>Creates a connection to a server's journal.</summary>
    /// <param name="file">The SQLite file, which is opened read-only.</param>
    public DbConnection ConnectTo(string file) => Database is null
        ? new SqliteConnection($"Data Source={file};Mode=ReadOnly;Pooling=False")
        : new NpgsqlConnection(Connection(IPAddress.Loopback));

    /// <summary>Terminates every connection to the database, as an administrator might.</summary>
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
            connection-string = "{{Connection(ServerNetwork.RouterOf(server))}};Maximum Pool Size=10"
          }
        """;

    string Connection(IPAddress address) =>
        $"Host={address};Port={Database!.Port};Database=postgres;Username=tester";

    string Tls(int server) => Certificates is null ? "" : $$"""
        enable-ssl = true
          ssl { certificate.path = "{{Certificates.FileOf(server)}}", authorities = "{{Certificates.Root}}" }
        """;
}
