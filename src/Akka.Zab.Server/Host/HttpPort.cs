using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Zab.Admin;
using Akka.Zab.Admin.Metrics;
using Akka.Zab.Pages.Site;

namespace Akka.Zab.Server.Host;

/// <summary>
/// A server's HTTP port. The HTTP assemblies are used only in this class, whose methods are never inlined, so a server without the
/// port does not load them.
/// </summary>
/// <param name="Address">Where it listens, such as <c>http://127.0.0.1:8080</c>.</param>
/// <param name="Port">Closes the port when disposed.</param>
internal sealed record HttpPort(string Address, IAsyncDisposable Port)
{
    /// <summary>Starts collecting metrics. Call it before the member starts.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static IDisposable Listen(ZabSettings settings) => new MetricsRegistry(settings.ServerId);

    /// <summary>Opens the port. Logs a warning and returns null if that fails.</summary>
    /// <param name="system">The member's actor system.</param>
    /// <param name="metrics">The result of <see cref="Listen"/>.</param>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static async Task<HttpPort?> OpenAsync(ActorSystem system, IDisposable metrics)
    {
        try
        {
            var port = await AdminPort.OpenAsync(system, (MetricsRegistry)metrics, ConsolePages.Open).ConfigureAwait(false);
            return new HttpPort(port.Address, port);
        }
        catch (IOException e)
        {
            Console.WriteLine($"warning: {e.Message} This server runs without it.");
            return null;
        }
    }
}
