using System.Diagnostics;
using System.Net.Sockets;

namespace Akka.Zab.Compatibility.Tests.Clients;

/// <summary>A realm of MIT's Kerberos on this machine, EXAMPLE.COM, with its own database and keytabs in a folder.</summary>
internal sealed class KerberosRealm : IDisposable
{
    public const string Kdc = "/usr/sbin/krb5kdc";
    public const string Admin = "/usr/sbin/kadmin.local";
    public const string Database = "/usr/sbin/kdb5_util";
    public const string Name = "EXAMPLE.COM";

    readonly TestFolder _folder = new("krb5");
    readonly int _port = FreePorts.One();
    Process? _kdc;

    /// <summary>The file that clients read the realm from.</summary>
    public string Configuration => Path.Combine(_folder, "krb5.conf");

    /// <summary>Makes the realm with these principals and starts its server.</summary>
    public async Task StartAsync(params string[] principals)
    {
        await File.WriteAllTextAsync(Configuration, $$"""
            [libdefaults]
              default_realm = {{Name}}
              dns_lookup_kdc = false
              dns_lookup_realm = false
              dns_canonicalize_hostname = false
              rdns = false
              udp_preference_limit = 1
            [realms]
              {{Name}} = {
                kdc = 127.0.0.1:{{_port}}
              }
            """);
        await File.WriteAllTextAsync(Path.Combine(_folder, "kdc.conf"), $$"""
            [kdcdefaults]
              kdc_listen = 127.0.0.1:{{_port}}
              kdc_tcp_listen = 127.0.0.1:{{_port}}
            [realms]
              {{Name}} = {
                database_name = {{_folder}}/principal
                key_stash_file = {{_folder}}/stash
                acl_file = {{_folder}}/acl
              }
            """);
        await InRealm(Database, "create", "-s", "-r", Name, "-P", "master").OutputAsync();
        foreach (var principal in principals)
        {
            await InRealm(Admin, "-r", Name, "-q", $"addprinc -randkey {principal}").OutputAsync();
            await InRealm(Admin, "-r", Name, "-q", $"ktadd -k {Keytab(principal)} {principal}").OutputAsync();
        }
        _kdc = InRealm(Kdc, "-n", "-r", Name).Start();
        using var patience = new CancellationTokenSource(Hang.Limit);
        await Poll.UntilAsync(
            async () => _kdc.HasExited || await AnswersAsync(patience.Token), Hang.Limit);
        Assert.False(_kdc.HasExited, "The server of the realm has ended.");
    }

    /// <summary>The file with the key of a principal.</summary>
    public string Keytab(string principal) => Path.Combine(_folder, principal.Replace('/', '-') + ".keytab");

    public void Dispose()
    {
        if (_kdc is { HasExited: false }) _kdc.Kill();
        _kdc?.WaitForExit();
        _kdc?.Dispose();
        _folder.Dispose();
    }

    Command InRealm(params string[] line) =>
        new Command(line).With("KRB5_CONFIG", Configuration).With("KRB5_KDC_PROFILE", Path.Combine(_folder, "kdc.conf"));

    async Task<bool> AnswersAsync(CancellationToken stop)
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync("127.0.0.1", _port, stop);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
