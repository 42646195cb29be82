using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Zab.Admin;
using Akka.Zab.Admin.Metrics;
using Akka.Zab.Pages.Site;

namespace Akka.Zab.Server.Host;

/// <summary>
/// The HTTP port of a server that has one. Nothing else of the program names what is behind it, so a server without one
/// loads nothing of it. What is compiled ahead would do so for a method that it has made a part of its caller.
/// </summary>
/// <param name="Address">Where it listens, such as <c>http://127.0.0.1:8080</c>.</param>
/// <param name="Port">To be closed.</param>
internal sealed record HttpPort(string Address, IAsyncDisposable Port)
{
    /// <summary>Listens to the metrics of the member that is about to be started.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static IDisposable Listen(ZabSettings settings) => new MetricsRegistry(settings.ServerId);

    /// <summary>Opens the port; null, and a warning, if it cannot be opened.</summary>
    /// <param name="system">The member's actor system.</param>
    /// <param name="figures">What <see cref="Listen"/> gave.</param>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static async Task<HttpPort?> OpenAsync(ActorSystem system, IDisposable figures)
    {
        try
        {
            var port = await AdminPort.OpenAsync(system, (MetricsRegistry)figures, ConsolePages.Open).ConfigureAwait(false);
            return new HttpPort(port.Address, port);
        }
        catch (IOException e)
        {
            Console.WriteLine($"warning: {e.Message} This server runs without it.");
            return null;
        }
    }
}
