using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Akka.Zab.Hosting;

namespace Orders;

public static class Node
{
    public static T AddOrders<T>(this T builder) where T : IHostApplicationBuilder
    {
        var settings = builder.Configuration;
        builder.Services.AddHealthChecks();
        builder.Services.AddZabClient(settings.GetSection("Zab"));
        builder.Services.AddAkka("orders", akka => akka
            .WithRemoting(settings["Node:Host"] ?? "127.0.0.1", settings.GetValue("Node:Port", 0))
            .WithZabSeedNodes()
            .WithSqlPersistence(settings["Journal"] ?? "Data Source=orders.db", LinqToDB.ProviderName.SQLiteMS)
            .WithZabSingleton<Billing>("billing", _ => Props.Create<Billing>())
            .WithShardRegion<Cart>(
                "carts",
                (_, actors) => _ => Props.Create(() => new Cart(actors.Get<Billing>())),
                HashCodeMessageExtractor.Create(maxNumberOfShards: 30, message => (message as Order)?.Cart),
                new ShardOptions { StateStoreMode = StateStoreMode.DData })
            .WithActorSystemLivenessCheck()
            .WithAkkaClusterReadinessCheck());
        return builder;
    }
}

public sealed record Order(string Cart);

public sealed class Cart : ReceiveActor
{
    public Cart(IActorRef billing) => Receive<Order>(billing.Forward);
}

public sealed class Billing : ReceivePersistentActor
{
    private int _invoices;

    public Billing()
    {
        Recover<Order>(_ => _invoices++);
        Command<Order>(order => Persist(order, _ => Sender.Tell(++_invoices)));
    }

    public override string PersistenceId => "billing";
}
