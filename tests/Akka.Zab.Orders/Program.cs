using Akka.Actor;
using Akka.Hosting;
using Orders;

var app = WebApplication.CreateBuilder(args).AddOrders().Build();
app.MapHealthChecks("/ready", new() { Predicate = check => check.Tags.Contains("ready") });
app.MapHealthChecks("/live", new() { Predicate = check => check.Tags.Contains("liveness") });
app.MapPost("/carts/{id}", (string id, IRequiredActor<Cart> carts) =>
    carts.ActorRef.Ask<int>(new Order(id), TimeSpan.FromSeconds(5)));
app.Run();
