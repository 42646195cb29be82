using Akka.Zab.Pages.Frame;

namespace Akka.Zab.Pages.Tests.Frame;

public class EnsembleNameTests
{
    [Theory]
    [InlineData("orders", "zab1", "orders")]
    [InlineData("", "zab2 zab1 zab2", "zab1, zab2")]
    [InlineData("", "", "laptop")]
    public void The_name_falls_back_to_the_hosts_and_then_to_the_machine(string name, string hosts, string expected) =>
        Assert.Equal(expected, EnsembleName.Of(name, hosts.Split(' '), "laptop"));
}
