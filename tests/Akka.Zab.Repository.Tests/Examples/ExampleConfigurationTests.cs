namespace Akka.Zab.Repo.Tests.Examples;

[Collection(EnvironmentVariable.Collection)]
[CollectionDefinition(EnvironmentVariable.Collection, DisableParallelization = true)]
public sealed class ExampleConfigurationTests : IDisposable
{
    private const string Secret = "2b5bc1ed7f9243f62e5456aebdf86774", Hash = "3YeXU05ek4GIDyXQWHSDX/EPujo=";

    // sasl.conf and production.conf require these variables.
    private readonly List<EnvironmentVariable> _variables =
    [
        new("ZAB_APP_HASH", Secret), new("ZAB_ADMIN_HASH", Secret), new("ZAB_SERVER_SECRET", Secret),
        new("ZAB_ADMIN_DIGEST", $"admin:{Hash}"), new("ZAB_PROMETHEUS_DIGEST", $"prometheus:{Hash}"),
    ];

    public void Dispose() => _variables.ForEach(static variable => variable.Dispose());

    public static TheoryData<string> Examples => [.. Directory.GetFiles(Repository.Hocon, "*.conf").Select(f => Path.GetFileName(f)!)];

    [Theory]
    [MemberData(nameof(Examples))]
    public void Every_example_is_accepted(string file)
    {
        var plan = ServerPlan.Read(new ServerOptions(Path.Combine(Repository.Hocon, file), null, [], null, false));
        var (config, settings) = (plan.Config, plan.Settings);
        Assert.Empty(plan.Given.Notes);
        Assert.Null(ClientAddressCheck.Find(settings with { HistoryArchive = null, Backups = null }));
        var needed = Math.Max(settings.Peer.MaxBatchBytes, 1 << 20) + (64 << 10);
        Assert.True(config.GetByteSize("akka.remote.dot-netty.tcp.maximum-frame-size", 0) >= needed);
        if (settings.Self.Address is { } address)
        {
            Assert.Equal(address.Host, config.GetString("akka.remote.dot-netty.tcp.public-hostname"));
            Assert.Equal(address.Port, config.GetInt("akka.remote.dot-netty.tcp.port"));
        }
    }

    [Fact]
    public void The_example_for_sasl_takes_its_users_from_the_environment_and_demands_that_clients_log_in()
    {
        var settings = ServerPlan.Read(
            new ServerOptions(Path.Combine(Repository.Hocon, "sasl.conf"), null, [], null, false)).Settings;
        Assert.Equal(["admin", "app"], settings.Sessions.Sasl!.Users.Order());
        Assert.True(settings.Sessions.Sasl.IsSuper("admin"));
        Assert.Equal(["sasl"], settings.Sessions.RequiredSchemes);
        Assert.Equal(ClientCertificates.None, settings.TlsPort!.ClientCertificates);
    }
}
