#pragma warning disable CS7022 // This sample is a whole program, so it has a Main of its own.

using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

internal static class OrdersApp
{
    public static Task Main(string[] args) => Build(args).RunAsync();

    public static WebApplication Build(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddZabClient(builder.Configuration.GetSection("Zab"));
        var address = builder.Configuration["address"]
            ?? builder.Configuration["urls"]!.Split(';').First(url => url.StartsWith("http:"));
        builder.Services.AddZabServiceRegistration((_, me) => (me.Service, me.Address) = ("orders", new Uri(address)));
        builder.Services.AddZabServiceDiscovery().ConfigureHttpClientDefaults(http => http.AddServiceDiscovery());
        var app = builder.Build();
        app.MapGet("/name", () => $"orders at {app.Urls.First()}");
        app.MapGet("/call", (IHttpClientFactory http) => http.CreateClient().GetStringAsync("http://orders/name"));
        return app;
    }
}
