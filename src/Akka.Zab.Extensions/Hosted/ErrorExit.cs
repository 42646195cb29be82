using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Extensions;

/// <summary>Sets the exit code after a background service's failure, which a .NET 10 host leaves at 0.</summary>
internal static class ErrorExit
{
    // The hosting abstractions do not reveal BackgroundServiceExceptionBehavior, so the host's reaction is observed.
    private static readonly TimeSpan ReactionTime = TimeSpan.FromSeconds(2);

    /// <summary>Sets the exit code if the host stops now, and not if it ignores the failure.</summary>
    public static void SetIfHostStops(IHostApplicationLifetime? lifetime)
    {
        if (lifetime is not null) ObserveAsync(lifetime.ApplicationStopping).Forget();
    }

    private static async Task ObserveAsync(CancellationToken stopping)
    {
        using var registration = stopping.Register(static () =>
        {
            if (Environment.ExitCode == 0) Environment.ExitCode = 1;
        });
        await Task.Delay(ReactionTime, CancellationToken.None).ConfigureAwait(false);
    }
}
