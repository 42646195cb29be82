using System.Data.Common;
using System.Net;
using Akka.Zab.Client;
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
    private const string DotNettyTransport =
        """transport-class = "Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote" """;

    /// <summary>True for the product's timers; false for short ones, which brief faults can exceed.</summary>
    public bool HasDefaultTimers { get; private init; }

    /// <summary>The output of <c>zab init</c>, if the round runs on that. It has its own certificates.</summary>
    public InitSetup? Init { get; private init; }

    /// <summary>The server whose database fails over, while the others use SQLite; null if there is none.</summary>
    public int? FailsOver { get; private init; }

    public int ClientPort => Init is null ? 2181 : InitSetup.ClientPort;

    /// <summary>The ACL of the workload's subtrees.</summary>
    public IReadOnlyList<Acl> WorkloadAcl => Init is null ? Acl.Open : Administrator.AppOnly;

    /// <summary>Derives the configuration from the seed. PostgreSQL is used only where it is installed.</summary>
    public static RoundSetup For(FaultMode mode, int seed, IReadOnlyList<int> servers, string folder)
    {
        // With the low limits, a server that cannot write exhausts the buffers after a few megabytes.
        var hasLowLimits = mode == FaultMode.Lasting || (mode == FaultMode.Random && seed % 4 >= 2);
        var setup = new RoundSetup(servers, null, null, hasLowLimits ? Limits.Low : Limits.Default, true, true)
        {
            HasDefaultTimers = mode is FaultMode.Lasting or FaultMode.Recurring or FaultMode.SharedDatabase,
        };
        if (mode == FaultMode.DatabaseFailover)
            return setup with { Database = PostgresServer.Start("10.77.0.0/16"), FailsOver = servers[seed % 3] };
        if (mode == FaultMode.SharedDatabase) return setup with { Database = PostgresServer.Start("10.77.0.0/16") };
        if (seed % 3 == 2) return setup with { Init = new InitSetup(folder, servers) };

        setup = setup with { Certificates = seed % 2 == 0 ? new() : null, HasSecret = seed % 5 > 1 };
        foreach (var server in servers) setup.IssueCertificate(server, isValid: true);
        var hasDatabase = seed % 3 == 0 && PostgresServer.Programs is not null;
        return mode != FaultMode.Random ? setup : setup with
        {
            Database = hasDatabase ? PostgresServer.Start("10.77.0.0/16") : null,
            // DotNetty ends the process when a TLS handshake fails.
            HasOwnTransport = setup.Certificates is not null || seed % 7 > 2,
        };
    }

    public override string ToString() =>
        $"{(Init is not null ? "zab init" : Certificates is null ? "no TLS" : "TLS")}, "
        + $"{(Database is null ? "SQLite" : "PostgreSQL")}, "
        + $"{(Limits == Limits.Default ? "default" : "low")} limits, {(HasSecret ? "a" : "no")} secret, "
        + $"{(HasOwnTransport ? "own" : "Akka.NET's")} transport";

    /// <inheritdoc cref="ServerCertificates.Issue"/>
    public void IssueCertificate(int server, bool isValid)
    {
        Certificates?.Issue(server, isValid);
        Init?.Issue(server, isValid);
    }

    /// <summary>The settings of a server.</summary>
    public string Hocon(int server) => string.Join(
        '\n', Init?.Hocon(server) ?? WithoutInit(server), NemesisSettings.Round, Limits.Hocon,
        HasDefaultTimers ? "" : NemesisSettings.ShortTimers);

    private string WithoutInit(int server)
    {
        var scheme = Certificates is null ? "akka.tcp" : "akka.ssl.tcp";
        var members = string.Join(", ", Servers.Select(id =>
            $$"""{ id = {{id}}, address = "{{scheme}}://zab@{{ServerNetwork.AddressOf(id)}}:4051" }"""));
        return $$"""
            akka.zab {
              {{(HasSecret ? "secret = \"the shared secret of this run\"" : "require-secret = off")}}
              server-id = {{server}}
              members = [{{members}}]
              client-port { host = "{{ServerNetwork.AddressOf(server)}}", port = {{ClientPort}} }
              {{RowOwner}}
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
    public DbConnection ConnectTo(int server, string file) => UsesSqlite(server)
        ? new SqliteConnection($"Data Source={file};Mode=ReadOnly;Pooling=False")
        : new NpgsqlConnection(Connection(IPAddress.Loopback));

    /// <summary>Terminates every connection to the database, as an administrator might.</summary>
    public void Disconnect() =>
        Query("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid <> pg_backend_pid()");

    /// <summary>Runs a statement in the database, and returns its first value.</summary>
    public object? Query(string sql)
    {
        using var connection = new NpgsqlConnection($"{Connection(IPAddress.Loopback)};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }

    // These rounds delete data folders, as a platform without persistent volumes does.
    private string RowOwner => Database is not null && FailsOver is null ? "row-owner = nemesis" : "";

    private bool UsesSqlite(int server) => Database is null || server != (FailsOver ?? server);

    private string Store(string name, int server) => UsesSqlite(server) ? "" : $$"""
        {{name}} {
            provider-name = "PostgreSQL.15"
            connection-string = "{{Connection(ServerNetwork.RouterOf(server))}};Maximum Pool Size=10"
          }
        """;

    private string Connection(IPAddress address) =>
        $"Host={address};Port={Database!.Port};Database=postgres;Username=tester";

    private string Tls(int server) => Certificates is null ? "" : $$"""
        enable-ssl = true
          ssl { certificate.path = "{{Certificates.FileOf(server)}}", authorities = "{{Certificates.Root}}" }
        """;
}
