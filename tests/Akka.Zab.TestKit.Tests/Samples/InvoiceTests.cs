using Akka.Actor;
using Akka.Hosting;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orders;

namespace Akka.Zab.TestKit.Tests.Samples;

/// <summary>The test of the manual's page "A complete Akka.NET node".</summary>
[Trait("Tier", "System")]
public class InvoiceTests
{
    [Fact(Timeout = 300_000)]
    public async Task The_invoices_continue_after_a_crash()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var journal = new SqliteConnection($"Data Source={Guid.NewGuid()};Mode=Memory;Cache=Shared");
        await journal.OpenAsync();
        using IHost oldest = await StartAsync(), second = await StartAsync(), third = await StartAsync();
        var carts = second.Services.GetRequiredService<IRequiredActor<Cart>>().ActorRef;
        var before = await OrderAsync();

        await ensemble.CrashAsync(oldest.Services);
        await ensemble.WaitForClusterAsync();

        Assert.True(await OrderAsync() > before);

        // An order can be lost, so it is repeated. A slow one is then billed twice.
        async Task<int> OrderAsync()
        {
            try { return await carts.Ask<int>(new Order("7"), TimeSpan.FromSeconds(1)); }
            catch (AskTimeoutException) { return await OrderAsync(); }
        }

        async Task<IHost> StartAsync()
        {
            var builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Configuration["Journal"] = journal.ConnectionString;
            builder.AddOrders().Services.UseTestEnsemble(ensemble);
            var host = builder.Build();
            await host.StartAsync();
            await ensemble.WaitForClusterAsync();
            return host;
        }
    }
}
