using Akka.Actor;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Extensions.Tests;

/// <summary>The secrets of <c>WithZabMember</c> apply, but are not among the settings that Akka.NET logs.</summary>
public sealed class MemberSecretTests : IDisposable
{
    private const string Secret = "known only to the members";

    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task No_secret_from_code_is_in_the_settings()
    {
        using var host = Build(static akka => akka.WithZabMember(
            static member => (member.Secret, member.AcceptedSecret) = (Secret, $"also {Secret}")));
        await host.StartAsync();

        var logged = host.Services.GetRequiredService<ActorSystem>().Settings.Config.ToString(includeFallback: true);

        await host.StopAsync();
        Assert.DoesNotContain(Secret, logged);
    }

    // The secret in code is too short, so the start fails if it applies.
    [Theory, InlineData("HOCON before", true), InlineData("second call", true), InlineData("HOCON after", false)]
    public async Task The_latest_secret_applies(string other, bool usesCode)
    {
        const string Hocon = $"akka.zab.secret = \"{Secret}\"";
        using var host = Build(akka =>
        {
            if (other == "HOCON before") akka.AddHocon(Hocon, HoconAddMode.Prepend);
            akka.WithZabMember(static member => member.Secret = "short");
            if (other == "second call") akka.WithZabMember();
            if (other == "HOCON after") akka.AddHocon(Hocon, HoconAddMode.Prepend);
        });

        var failure = await Record.ExceptionAsync(() => host.StartAsync());

        if (failure is null) await host.StopAsync();
        Assert.Equal(usesCode, failure?.GetBaseException().Message.Contains("at least 16 characters") == true);
    }

    private IHost Build(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = OneServer.Builder();
        builder.Services.AddAkka("orders", akka => configure(
            akka.AddHocon(FixtureSettings.MemberIn(_folder), HoconAddMode.Prepend).WithRemoting("127.0.0.1", 0)));
        return builder.Build();
    }
}
