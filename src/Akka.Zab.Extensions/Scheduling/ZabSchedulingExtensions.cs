using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Extensions;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds scheduled jobs to a host.</summary>
public static class ZabSchedulingExtensions
{
    /// <summary>Adds a job that runs on a schedule, each time in only one of the processes that add it.</summary>
    /// <remarks>
    /// <para>
    /// Runs do not overlap, and a run that was recorded as succeeded is not repeated. An interrupted run is repeated;
    /// of several missed ones, the latest is made up for. The ensemble's clock decides when a run is due, unless the
    /// services have a <see cref="TimeProvider"/> other than the system's.
    /// </para>
    /// <para>
    /// Cronos parses the schedule. If it has both a day of the month and a day of the week, both must match. A time
    /// that daylight saving skips runs right after the change. A time that occurs twice runs once, but an interval runs
    /// in both hours. On Windows with <c>InvariantGlobalization</c>, zones have only their Windows names.
    /// </para>
    /// <para>
    /// A new job starts with its next occurrence. If hosts have different schedules, that of the job's leader applies.
    /// A new leader with another schedule runs the latest occurrence since its host started, unless the job has run
    /// since then. An older missed occurrence runs only if it is in both schedules.
    /// </para>
    /// <para>
    /// After a restore of the ensemble, the latest run can repeat. If the last run is over five minutes in the future
    /// for both the ensemble and the process, the schedule continues from the current time. If ACLs refuse the process,
    /// or <c>last-run</c> has other data, it logs an error and keeps trying.
    /// </para>
    /// </remarks>
    /// <typeparam name="T">The job.</typeparam>
    /// <param name="services">The services, which must include a client.</param>
    /// <param name="path">A znode used only by this job, such as <c>/jobs/report</c>.</param>
    /// <param name="schedule">A cron expression: five fields, six with seconds, or a macro like <c>@daily</c>.</param>
    /// <param name="timeZone">The time zone of the schedule; null for UTC.</param>
    /// <param name="id">This process's name in the console; null for the machine name and process id.</param>
    /// <param name="client">The name of the client; empty for the default client.</param>
    /// <param name="retry">
    /// True to retry a run that throws: up to 8 times, after pauses that double from 5 s, and only before the next
    /// occurrence. False makes its first failure final.
    /// </param>
    /// <exception cref="ArgumentException">The path or the schedule is invalid, or the path is in use.</exception>
    public static IServiceCollection AddScheduledService<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        this IServiceCollection services, string path, string schedule, TimeZoneInfo? timeZone = null,
        string? id = null, string client = "", bool retry = true)
        where T : class, IScheduledService
    {
        ArgumentNullException.ThrowIfNull(services);
        timeZone ??= TimeZoneInfo.Utc;
        var job = new JobSettings(
            Paths.Check(path), client, id ?? $"{Environment.MachineName}-{Environment.ProcessId}", schedule, timeZone,
            CronSchedule.Parse(schedule, timeZone, retry));
        // Two jobs would share one election, and only one of them would ever run.
        if (services.Where(static service => service.ServiceType == typeof(JobSettings))
            .Any(other => other.ImplementationInstance is JobSettings had && (had.Path, had.Client) == (path, client)))
        {
            throw new ArgumentException($"Another scheduled job uses {path}. Give each its own path.", nameof(path));
        }
        services.TryAddScoped<T>();
        return services.AddSingleton(job).AddSingleton(all => ZabServiceCollectionExtensions.StoppedBeforeSession(
            all, client, new ScheduledService<T>(job, all, all.GetRequiredService<ILogger<ScheduledService<T>>>())));
    }

    /// <summary>Adds a job whose failed runs are retried. Assemblies that were compiled for 0.15 call this.</summary>
    /// <inheritdoc
    ///     cref="AddScheduledService{T}(IServiceCollection, string, string, TimeZoneInfo, string, string, bool)"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddScheduledService<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        this IServiceCollection services, string path, string schedule, TimeZoneInfo? timeZone, string? id,
        string client)
        where T : class, IScheduledService =>
        services.AddScheduledService<T>(path, schedule, timeZone, id, client, retry: true);
}
