using Akka.Zab.Client;

namespace Akka.Zab.TestKit.Tests;

public sealed class PrintedDataTests : Akka.TestKit.Xunit2.TestKit
{
    [Fact]
    public async Task A_failed_assertion_of_a_probe_shows_the_data()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        TestActor.Tell(new SetData("/price", [5, 200]), TestActor);

        var failure = await Record.ExceptionAsync(
            async () => await ExpectMsgAsync(new SetData("/price", [6, 200]), Hang.Limit));

        Assert.Contains("Data = [5, 200]", failure?.Message);
        Assert.Contains("Data = [6, 200]", failure?.Message);
    }
}
