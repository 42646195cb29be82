using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Primitives;

namespace Akka.Zab.Extensions;

/// <summary>A client's options, which a reload replaces only with valid ones.</summary>
internal sealed partial class LastValidOptions : IDisposable
{
    private readonly string _name;
    private readonly IOptionsMonitor<ZabOptions> _monitor;
    private readonly IDisposable[] _subscriptions;
    private volatile ZabOptions _last;

    /// <exception cref="OptionsValidationException">The first options are invalid.</exception>
    public LastValidOptions(IServiceProvider services, string name)
    {
        _name = name;
        _monitor = services.GetRequiredService<IOptionsMonitor<ZabOptions>>();
        _last = _monitor.Get(name);
        var factory = services.GetRequiredService<IOptionsFactory<ZabOptions>>();
        var log = services.GetService<ILogger<ZabClientService>>();
        _subscriptions =
        [
            .. services.GetServices<IOptionsChangeTokenSource<ZabOptions>>()
                .Where(source => (source.Name ?? "") == name)
                .Select(source => ChangeToken.OnChange(source.GetChangeToken, OnReload)),
        ];

        // The monitor tells no listener of a failure, and may not have seen this reload yet.
        void OnReload()
        {
            if (Update(factory.Create) is { } failure && log is not null) LogInvalid(log, failure.Message);
        }
    }

    public ZabOptions Current
    {
        get
        {
            Update(_monitor.Get);
            return _last;
        }
    }

    public void Dispose()
    {
        foreach (var subscription in _subscriptions) subscription.Dispose();
    }

    private Exception? Update(Func<string, ZabOptions> read)
    {
        try
        {
            _last = read(_name);
            return null;
        }
        catch (Exception e)
        {
            return e;
        }
    }

    [LoggerMessage(LogLevel.Error, "The client keeps its last valid options, because the reload has failed: {Reason}")]
    private static partial void LogInvalid(ILogger log, string reason);
}
