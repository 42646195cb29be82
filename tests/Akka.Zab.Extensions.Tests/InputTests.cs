using System.Text.Json.Serialization;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Client.Transport;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Akka.Zab.Extensions.Tests;

/// <summary>Files as editors save them: each is read as intended, or refused with the cause.</summary>
[Collection(OneServerCollection.Name)]
public partial class InputTests(OneServer server)
{
    [Fact]
    public async Task A_file_stored_in_a_znode_is_read_without_its_byte_order_mark_and_final_line_break()
    {
        var root = await server.RootAsync();
        await using var zab = await ZabClient.ConnectAsync(root);
        await zab.CreatePathAsync("/config");
        await zab.CreateAsync("/config/Host", await File.ReadAllBytesAsync(Input("newline.txt")));
        await zab.CreateAsync("/limits.json", await File.ReadAllBytesAsync(Input("bom.json")));
        var configuration = new ConfigurationBuilder().AddZab(root, "/config").Build();
        using var _ = (IDisposable)configuration;
        Assert.Equal("db1.example.com", configuration["Host"]);
        await using var limits = await ZabConfiguration<Limits>.StartAsync(zab, "/limits.json", LimitsJson.Default.Limits);
        Assert.Equal(5, limits.Current?.MaxOrders);
    }

    [Fact]
    public void Credentials_in_one_string_are_accepted_and_a_duration_without_a_unit_is_refused()
    {
        var configuration = new ConfigurationBuilder().AddJsonFile(Input("appsettings.json")).Build();
        var refused = Assert.Throws<OptionsValidationException>(() => Options(configuration));
        Assert.StartsWith("Zab:AttemptTimeout is 2, which .NET reads as days", Assert.Single(refused.Failures), StringComparison.Ordinal);
        configuration["Zab:AttemptTimeout"] = "00:00:02";
        var options = Options(configuration);
        Assert.Equal(
            ("digest:user:password", "user", "password", TimeSpan.FromSeconds(2)),
            (Assert.Single(options.Auth), options.Sasl?.User, options.Sasl?.Password, options.AttemptTimeout));
    }

    [Fact]
    public void A_connect_string_is_parsed_as_intended_or_refused()
    {
        // The first line spells its line break as \n, and is followed by a remark.
        var lines = File.ReadAllLines(Input("connect-strings.txt"));
        var first = ConnectString.Parse(lines[0].Split("  ")[0].Replace("\\n", "\n", StringComparison.Ordinal));
        Assert.Equal(("127.0.0.1:2181", "/app"), (Assert.Single(first.Servers), first.Chroot));
        string[] causes = ["The chroot comes once", "separated by commas, not by semicolons", "leave zk:// out"];
        Assert.All(lines[1..].Zip(causes), line => Assert.Contains(
            line.Second, Assert.Throws<ArgumentException>(() => ConnectString.Parse(line.First)).Message, StringComparison.Ordinal));
        Assert.Equal(causes.Length, lines.Length - 1);
    }

    private static ZabOptions Options(IConfiguration configuration)
    {
        var services = new ServiceCollection();
        services.AddZabClient(configuration.GetSection("Zab"));
        using var all = services.BuildServiceProvider();
        return all.GetRequiredService<IOptions<ZabOptions>>().Value;
    }

    private static string Input(string name) => Path.Combine(AppContext.BaseDirectory, "Inputs", name);

    internal sealed record Limits(int MaxOrders);

    [JsonSerializable(typeof(Limits))]
    private sealed partial class LimitsJson : JsonSerializerContext;
}
