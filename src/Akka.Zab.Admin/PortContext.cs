using Akka.Actor;
using Akka.Event;
using Akka.Zab.Admin.Metrics;
using Akka.Zab.Admin.Security;
using Akka.Zab.Admin.Znodes;
using Akka.Zab.ZooKeeper;

namespace Akka.Zab.Admin;

/// <summary>The parts of a server that the HTTP port's endpoints and pages use.</summary>
/// <param name="System">The member's actor system.</param>
/// <param name="Member">The member.</param>
/// <param name="Port">The port for ZooKeeper clients.</param>
/// <param name="Metrics">The member's metrics.</param>
/// <param name="Sessions">The sessions in which callers read and write under their own identity.</param>
/// <param name="Log">The HTTP port's log.</param>
/// <param name="Security">The log of failed logins and operator actions.</param>
internal sealed record PortContext(
    ActorSystem System, Zab Member, ZooKeeperPort Port, MetricsRegistry Metrics, CallerSessions Sessions, ILoggingAdapter Log,
    SecurityLog Security);
