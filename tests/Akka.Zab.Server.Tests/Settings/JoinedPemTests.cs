using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Server.Tests.Settings;

/// <summary>Three PEM files that were joined with <c>cat</c>, with some text between the last two.</summary>
public sealed class JoinedPemTests : IDisposable
{
    private const string Warning = "joined.pem.*2 of its 3 .*line break";

    private readonly FolderOfFiles _files = new();
    private readonly Authority[] _cas = [new("CN=One"), new("CN=Two"), new("CN=Three")];
    private readonly ConcurrentQueue<string> _lines = [];

    private LimitedLog Log => new((_, _, line) => _lines.Enqueue(line), TimeProvider.System);

    public void Dispose()
    {
        _files.Dispose();
        Array.ForEach(_cas, static ca => ca.Dispose());
    }

    [Theory]
    [InlineData("\n", 3)]
    [InlineData("\r\n# Three\r\n", 3)]
    [InlineData("\n\uFEFF", 2)]
    [InlineData("", 1)]
    public void A_server_warns_once_and_trusts_only_the_readable_CAs(string between, int trusted)
    {
        var trust = new Trust("tls", Join(between), "", Log);

        Assert.Equal(trusted, trust.Policy([]).CustomTrustStore.Count);
        if (trusted == 3) Assert.Empty(_lines);
        else Assert.Contains($"{3 - trusted} of its 3", Assert.Single(_lines));
    }

    [Fact]
    public void A_server_warns_of_a_renewal()
    {
        var trust = new Trust("tls", Join("\n"), "", Log);

        Join("");

        Assert.Single(trust.Policy([]).CustomTrustStore);
        Assert.Matches(Warning, Assert.Single(_lines));
    }

    [Fact]
    public void A_server_warns_of_joined_revocation_lists()
    {
        _ = new Trust("tls", "", Join("", RevocationList), Log);

        Assert.Matches($"^tls.revoked: .*{Warning}", Assert.Single(_lines));
    }

    [Fact]
    public void A_file_without_a_readable_CA_is_refused_with_the_cause()
    {
        var file = _files.Write("two.pem", string.Concat(_cas[..2].Select(Certificate)));

        Assert.Contains("line break", Assert.Throws<ConfigurationException>(() => new ZabTlsOptions(file)).Message);
    }

    [Theory]
    [InlineData("authorities")]
    [InlineData("revoked")]
    public async Task The_check_warns_and_passes(string key)
    {
        var file = _files.Write("zab.conf", $$"""
            akka.zab.server-id = 1
            akka.zab.client-port.tls {
              enabled = on, client-certificates = optional
              certificate { {{Authority.Settings(_cas[0].File(_cas[0].Sign("CN=server")))}} }
              {{key}} = "{{Join("", key == "revoked" ? RevocationList : null).Escaped()}}"
            }
            """);

        var (exitCode, output, errors) = await InProcessCommand.RunAsync("check", file);

        Assert.Matches($"line 5.*{Warning}", output + errors);
        Assert.Equal(0, exitCode);
    }

    [Fact]
    public async Task The_check_reports_a_file_without_a_readable_revocation_list()
    {
        var lists = _files.Write("two.crl", string.Concat(_cas[..2].Select(RevocationList)));
        var file = _files.Write(
            "zab.conf", $"akka.zab {{ server-id = 1, client-port.tls.revoked = \"{lists.Escaped()}\" }}");

        var (_, output, errors) = await InProcessCommand.RunAsync("check", file);

        Assert.Matches("two.crl cannot be read.*line break", output + errors);
    }

    [Fact]
    public void A_client_reports_the_file_until_it_is_repaired()
    {
        var tls = new ZabTlsOptions(Join(""));
        Assert.Matches(Warning, tls.Renew(new()));

        Join("\n");

        Assert.Null(tls.Renew(new()));
    }

    [Fact]
    public async Task A_command_warns()
    {
        var (_, _, errors) = await InProcessCommand.RunAsync(
            "status", "--servers", $"127.0.0.1:{FreePorts.One()}", "--ca", Join(""));

        Assert.Matches($"warning: .*{Warning}", errors);
    }

    private static string Certificate(Authority ca) => ca.Certificate.ExportCertificatePem();

    private static string RevocationList(Authority ca) => File.ReadAllText(ca.RevokedFile()).TrimEnd();

    private string Join(string between, Func<Authority, string>? pem = null)
    {
        pem ??= Certificate;
        return _files.Write("joined.pem", $"{pem(_cas[0])}\n{pem(_cas[1])}{between}{pem(_cas[2])}\n");
    }
}
