using System.Runtime.CompilerServices;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace Akka.Zab.Server.Host;

/// <summary>
/// Sends a server's metrics to an OpenTelemetry collector, if one is named. Otherwise nothing of OpenTelemetry is loaded.
/// </summary>
internal static class MetricsExport
{
    const string Endpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";

    /// <summary>Begins, until disposed; null if no collector is named.</summary>
    public static IDisposable? Start(ZabSettings settings)
    {
        // OpenTelemetry reads this and all the other variables of its own, and makes of it what the protocol wants.
        if (settings.MetricsCollector.Length > 0) Environment.SetEnvironmentVariable(Endpoint, settings.MetricsCollector);
        return IsSet(Endpoint) || IsSet("OTEL_EXPORTER_OTLP_METRICS_ENDPOINT") ? Export(settings.ServerId) : null;
    }

    static bool IsSet(string variable) => Environment.GetEnvironmentVariable(variable) is { Length: > 0 };

    [MethodImpl(MethodImplOptions.NoInlining)]
    static Exporter Export(int server) => new(Sdk.CreateMeterProviderBuilder()
        .ConfigureResource(resource => resource
            .AddService("zab", serviceVersion: ProgramVersion.Own, serviceInstanceId: $"{server}").AddEnvironmentVariableDetector())
        .AddMeter(ZabMetrics.MeterName, "System.Runtime")
        .AddOtlpExporter()
        .Build());

    sealed class Exporter(MeterProvider provider) : IDisposable
    {
        /// <summary>A collector that does not answer keeps no server from ending.</summary>
        const int TimeoutMs = 1000;

        public void Dispose()
        {
            provider.Shutdown(TimeoutMs);
            provider.Dispose();
        }
    }
}
