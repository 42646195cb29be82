using Akka.Zab.Client;

namespace Akka.Zab.Server.Cli.Locks;

/// <summary>What <c>zab lock</c> and the supervisor of its program tell each other.</summary>
internal readonly record struct Message(MessageKind Kind, long Value = 0);

internal enum MessageKind
{
    /// <summary>To the supervisor: the session lease now ends at this <see cref="MonotonicClock"/> time.</summary>
    Lease,

    /// <summary>To the supervisor: the lock is lost.</summary>
    Lost,

    /// <summary>To the supervisor: stop all processes, beginning with this signal.</summary>
    Stop,

    /// <summary>To the supervisor: the terminal has sent a signal, which the program has received too.</summary>
    Interrupted,

    /// <summary>To the supervisor: send this signal to the program.</summary>
    Forward,

    /// <summary>From the supervisor: it is about to start the program.</summary>
    Starting,

    /// <summary>From the supervisor: the program has ended, but this process has not.</summary>
    Lingering,

    /// <summary>From the supervisor: this process has survived SIGKILL.</summary>
    Unkillable,

    /// <summary>Outcome: the program could not be started, with this system error number.</summary>
    StartFailed,

    /// <summary>Outcome: the lock was lost before the program could be started.</summary>
    NotStarted,

    /// <summary>Outcome: a signal came before the program could be started.</summary>
    Cancelled,

    /// <summary>Outcome: all processes have ended under the lock, the program with this exit code.</summary>
    Exited,

    /// <summary>Outcome: all processes were stopped because the lease ran out.</summary>
    LeaseExpired,

    /// <summary>Outcome: all processes were stopped because the lock was taken away.</summary>
    Revoked,

    /// <summary>Outcome: the program was found ended after the lease had run out; the value is its exit code.</summary>
    EndedUnconfirmed,

    /// <summary>Outcome: the supervisor died with this exit code, and all processes were killed.</summary>
    SupervisorDied,

    /// <summary>Outcome: the supervisor died with this exit code before it started the program.</summary>
    SupervisorFailed,

    /// <summary>Not sent: the other process has closed the channel.</summary>
    Closed,

    /// <summary>Outcome: as <see cref="Exited"/>, but SIGINT has ended the program.</summary>
    DiedOfInterrupt,
}

/// <summary>The times that govern a program under a lock.</summary>
/// <param name="LeaseEnd">When the session lease ends unless it is renewed, by the <see cref="MonotonicClock"/>.</param>
/// <param name="SessionTimeout">The negotiated session timeout.</param>
/// <param name="KillAfter">The time between a stop signal and SIGKILL while the lock is held.</param>
internal sealed record LockTimes(TimeSpan LeaseEnd, TimeSpan SessionTimeout, TimeSpan KillAfter);

/// <summary>The session lease's clock, which all processes of a machine share.</summary>
internal static class MonotonicClock
{
    public static TimeSpan Now => At(BootClock.Instance.GetTimestamp());

    public static TimeSpan At(long timestamp) => BootClock.Instance.GetElapsedTime(0, Math.Max(0, timestamp));
}
