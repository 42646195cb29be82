namespace Akka.Zab.Extensions;

/// <summary>When a stopping host cancels its leader, partitioned and scheduled services.</summary>
public enum WorkStopOrder
{
    /// <summary>
    /// ASP.NET Core's server finishes its requests, then leader and partitioned services stop, then the other hosted
    /// services. Scheduled jobs, and all work in a host without that server, stop as with <see cref="First"/>.
    /// </summary>
    /// <remarks>
    /// The server stops after the other services' <c>IHostedLifecycleService.StoppingAsync</c>, or during it with
    /// <c>HostOptions.ServicesStopConcurrently</c>. Work that stops with <see cref="ReverseRegistration"/> or
    /// <see cref="First"/> leaves the server's stop to the host.
    /// </remarks>
    AfterWebServer,

    /// <summary>
    /// The work is cancelled at <c>ApplicationStopping</c>, and ends before the other hosted services stop. A request
    /// in flight can no longer reach it.
    /// </summary>
    First,

    /// <summary>
    /// The work stops like any hosted service, after those that were registered later. It cannot use those while it
    /// stops.
    /// </summary>
    ReverseRegistration,
}
