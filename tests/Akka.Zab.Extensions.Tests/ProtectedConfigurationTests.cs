using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Configuration;

namespace Akka.Zab.Extensions.Tests;

/// <summary>A key that the application may not read must not silently get the value of an earlier source.</summary>
[Collection(OneServerCollection.Name)]
public sealed class ProtectedConfigurationTests(OneServer server) : IAsyncLifetime
{
    private static readonly Acl[] Unreadable = [new(Permissions.All & ~Permissions.Read, "world", "anyone")];

    private string _address = "";
    private ZabClient _zab = null!;

    public async Task InitializeAsync()
    {
        _address = await server.RootAsync();
        _zab = await ZabClient.ConnectAsync(_address);
        await _zab.CreatePathAsync("/config/Orders");
        await _zab.CreateAsync("/config/Limit", "1"u8.ToArray());
        await _zab.CreateAsync("/config/Orders/Database", "production"u8.ToArray());
    }

    public Task DisposeAsync() => _zab.DisposeAsync().AsTask();

    [Theory]
    [InlineData("/config/Orders/Database", true), InlineData("/config/Orders", true)]
    [InlineData("/config/Orders/Database", false)]
    public async Task A_required_configuration_does_not_start(string path, bool reloads)
    {
        await _zab.SetAclAsync(path, Unreadable);

        var failure = Assert.Throws<InvalidOperationException>(() => Build(isOptional: false, reloads));

        Assert.Equal(path, Assert.IsType<NoAuthException>(failure.InnerException).Path);
    }

    [Fact]
    public async Task An_optional_configuration_starts_with_the_other_keys()
    {
        await _zab.SetAclAsync("/config/Orders/Database", Unreadable);

        using var configuration = Build(isOptional: true, reloads: true);

        Assert.Equal(("1", "localhost"), (configuration["Limit"], configuration["Orders:Database"]));
    }

    [Fact]
    public async Task An_unreadable_znode_of_the_recipes_is_no_key()
    {
        await _zab.CreateAsync("/config/zab-keep", [], acl: Unreadable);

        using var configuration = Build(isOptional: false, reloads: true);

        Assert.Equal("production", configuration["Orders:Database"]);
    }

    [Theory, InlineData("/config/Orders/Database"), InlineData("/config/Orders")]
    public async Task A_key_that_becomes_unreadable_keeps_its_value_while_others_change(string path)
    {
        using var configuration = Build(isOptional: false, reloads: false);
        await _zab.SetAclAsync(path, Unreadable);
        await _zab.SetDataAsync("/config/Limit", "2"u8.ToArray());

        configuration.Reload();
        configuration.Reload();

        Assert.Equal(("2", "production"), (configuration["Limit"], configuration["Orders:Database"]));
    }

    private ConfigurationRoot Build(bool isOptional, bool reloads) => (ConfigurationRoot)new ConfigurationBuilder()
        .AddInMemoryCollection([new("Orders:Database", "localhost")])
        .AddZab(options =>
        {
            options.ConnectionString = _address;
            options.Path = "/config";
            options.Optional = isOptional;
            options.ReloadOnChange = reloads;
            options.LoadTimeout = Hang.Limit;
        }).Build();
}
