using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Event;
using Akka.Zab.Hosting;
using Akka.Zab.Journal;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Tests.Journal;

public class DatabaseLossTests
{
    /// <summary>SQLite's primary and extended error codes.</summary>
    [Theory]
    [InlineData(13, 13, true)] // the disk is full
    [InlineData(10, 4874, true)] // it was full when the index of the write-ahead log was to grow
    [InlineData(5, 5, true)] // another connection writes
    [InlineData(10, 778, false)] // the disk is broken
    [InlineData(11, 11, false)] // the file is damaged
    public void A_full_disk_is_transient_and_a_broken_one_is_not(int code, int extended, bool isTransient)
    {
        var fault = new SqliteException("", code, extended);

        Assert.Equal(isTransient, DatabaseLoss.IsTransient(fault));
        Assert.Equal(isTransient, DatabaseLoss.IsTransient(new AggregateException(new InvalidOperationException("", fault))));
    }

    /// <summary>The database may have closed a pooled connection. That must not delay the write.</summary>
    [Fact]
    public void The_first_retry_is_immediate()
    {
        var tries = 0;

        var result = new DatabaseRetry(NoLogger.Instance, CancellationToken.None).RunAsync(
            () => tries++ > 0 ? Task.FromResult("done") : Task.FromException<string>(new IOException("closed")));

        Assert.True(result.IsCompletedSuccessfully);
    }

    [Theory]
    [InlineData("another key", true)]
    [InlineData("empty certificate", true)]
    [InlineData("empty key", true)]
    [InlineData("unreadable key", true)]
    [InlineData("bug", false)]
    public async Task PostgreSQL_is_retried_while_its_client_certificate_is_renewed(string state, bool isRetried)
    {
        using var old = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var renewed = new CertificateRequest("CN=zab", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        var certificate = renewed.ExportCertificatePem();
        var error = Record.Exception(() => state switch
        {
            "another key" => X509Certificate2.CreateFromPem(certificate, old.ExportPkcs8PrivateKeyPem()),
            "empty certificate" => X509Certificate2.CreateFromPem("", key.ExportPkcs8PrivateKeyPem()),
            "empty key" => X509Certificate2.CreateFromPem(certificate, ""),
            "unreadable key" => throw new UnauthorizedAccessException(),
            _ => throw new ArgumentException("A bug.", nameof(state)),
        });
        var tries = 0;

        var failure = await Record.ExceptionAsync(() => new DatabaseRetry(NoLogger.Instance, default, "Host=localhost")
            .RunAsync(() => tries++ > 0 ? Task.CompletedTask : Task.FromException(new AggregateException(error))));

        Assert.Equal(isRetried, failure is null);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_start_names_an_empty_client_certificate()
    {
        using var folder = new TestFolder("certificate");
        var empty = Path.Combine(folder, "client.crt");
        File.WriteAllText(empty, "");
        using var database = new TcpListener(IPAddress.Loopback, 0);
        database.Start();
        var store = new StoreSettings(
            "journal", "PostgreSQL",
            $"Host={database.LocalEndpoint};Username=zab;GSS Encryption Mode=Disable;SSL Mode=Require;"
            + $"SSL Certificate={empty};SSL Key={empty}");

        var starting = Task.Run(() => PostgresDatabase.Use(store, static _ => { }));
        // Npgsql reads the files once the database has agreed to TLS.
        using var client = await database.AcceptTcpClientAsync().WaitAsync(Hang.Limit);
        await client.GetStream().WriteAsync("S"u8.ToArray());

        Assert.Contains("SSL Certificate", (await Assert.ThrowsAsync<ConfigurationException>(() => starting)).Message);
    }
}
