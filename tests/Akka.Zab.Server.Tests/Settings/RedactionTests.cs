using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Tests.Settings;

/// <summary>The values that <c>zab check</c> prints.</summary>
public class RedactionTests
{
    [Theory]
    [InlineData("admin.users = [\"bob:HASH\"]", "[(set, not shown)]")]
    [InlineData("admin.users = \"bob:HASH\"", "(set, not shown)")]
    [InlineData("sasl.users = [{ name = bob, hash = HASH }]", "[{ name = bob, hash = (set, not shown) }]")]
    [InlineData("require-secret = on", "on")]
    [InlineData("ensemble = geheim", "(set, not shown)")]
    [InlineData("sasl.users = [{ name = bob, pasword = geheim }]", "[{ name = bob, pasword = (set, not shown) }]")]
    [InlineData("members = [{ id = 1, key = geheim }]", "[{ id = 1, key = (set, not shown) }]")]
    public void Only_credentials_are_hidden(string setting, string shown)
    {
        var resolver = new HoconResolver(_ => null, _ => null);
        resolver.Add(HoconFile.Parse($"akka.zab.{setting}", "zab.conf"));

        Assert.Equal(shown, Assert.Single(Differences.Of(resolver.Resolve())).Value);
    }

    [Theory]
    [InlineData("Host=db;Password=x;Database=zab;Max Auto Prepare=9", "host=db;database=zab;max auto prepare=9")]
    [InlineData("Data Source=/my data/zab.db", "data source=\"/my data/zab.db\"")]
    [InlineData("Host=db;Password=a;b=c;Port=1", "host=db")]
    [InlineData("Host=db;Password=a;Port=tail", "host=db")]
    [InlineData("Host=db;Username=zab pass=a;Port=1", "host=db")]
    [InlineData("Host=db;Pasword=a", "host=db")]
    [InlineData("host=db user=zab password=a", "(set, not shown)")]
    [InlineData("postgres://zab:a@db/zab?sslmode=require", "(set, not shown)")]
    [InlineData("Host=zab:a@db", "(set, not shown)")]
    public void Only_the_harmless_parts_of_a_connection_string_are_shown(string text, string shown) =>
        Assert.Equal(shown, Secrets.Shown(text));

    [Theory]
    [InlineData("connection-string = \"Data Source=none.db Password=geheim\"")]
    [InlineData("connection-string = Host=db;Password=geheim")]
    [InlineData("connection-string = postgres://zab:geheim@db")]
    [InlineData("connection-string = \"Host=db;Pwd=a\",geheim b")]
    [InlineData("connectionString = \"Host=db;Password=geheim\"")]
    [InlineData("connection-string { Host = db, Pwd = geheim }")]
    [InlineData("provider-name = \"Host=db;Password=geheim\", connection-string = \"a=b\"")]
    [InlineData("url = \"postgres://zab:geheim@db\"")]
    [InlineData("provider-name = PostgreSQL, connection-string = \"Host=/none password=geheim\"")]
    public async Task A_mistaken_connection_string_reveals_no_password(string line)
    {
        using var files = new FolderOfFiles();
        var file = files.Write("zab.conf", $"akka.zab.journal {{\n{line}\n}}");

        var (_, output, errors) = await InProcessCommand.RunAsync("check", file);

        Assert.Contains("line 2", output + errors);
        Assert.DoesNotContain("geheim", output + errors);
    }

    [Theory]
    [InlineData("akka.zab.secret=[geheim]", "akka.zab.secret must be a string")]
    [InlineData("akka.zab.acl.super-digest=[{ super = geheim }]", "super-digest must be a string")]
    [InlineData("akka.zab.admin.users=[{ bob = geheim }]", "users must be a list of strings")]
    [InlineData("akka.zab.secret geheim", "--set needs path=value")]
    public async Task A_secret_in_the_wrong_form_is_not_quoted(string set, string error)
    {
        using var files = new FolderOfFiles();

        var (_, output, errors) = await InProcessCommand.RunAsync("check", files.Write("zab.conf", ""), "--set", set);

        Assert.Contains(error, errors);
        Assert.DoesNotContain("geheim", output + errors);
    }
}
