using System.Text.RegularExpressions;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Logging;

namespace Akka.Zab.Extensions;

/// <summary>
/// Reports the failures of one configuration source to its callback, or else to the host's log. Standard error serves
/// until there is a log.
/// </summary>
internal sealed partial class ConfigurationErrors(ZabConfigurationOptions options)
{
    private readonly FailureFilter _logged = new();
    private readonly Lock _lock = new();
    private readonly List<string> _early = [];
    private ILogger? _log;

    /// <summary>Reports a failure, and throws nothing.</summary>
    public void Report(Exception failure)
    {
        var causes = new AggregateException(failure).Flatten().InnerExceptions.Select(static cause => cause.Message);
        var text = QuotedValue().Replace(string.Join(' ', causes), "the value at '");
        try
        {
            options.OnError?.Invoke(failure);
            if (options.OnError is not null) return;
        }
        catch (Exception e)
        {
            text += $" {nameof(options.OnError)} has failed too: {e.Message}";
        }
        if (_logged.IsNew(failure)) Warn(text);
    }

    /// <summary>Records that new data has arrived, after which every failure is logged again.</summary>
    public void Reset() => _logged.Reset();

    public void Warn(string text)
    {
        lock (_lock)
        {
            if (_log is not null)
            {
                LogFailure(_log, options.Path, text);
                return;
            }
            // The list is bounded, because a program without a host never gets a log.
            if (_early.Count < 10) _early.Add(text);
            Console.Error.WriteLine($"Akka.Zab configuration at {options.Path}: {text}");
        }
    }

    /// <summary>Switches to a log, and repeats there what has failed so far.</summary>
    public void Attach(ILogger log)
    {
        lock (_lock)
        {
            _log = log;
            _early.ForEach(Warn);
            _early.Clear();
        }
    }

    // The binder quotes a value that it cannot convert, which may be a secret under the wrong key.
    [GeneratedRegex("configuration value '.*?' at '", RegexOptions.Singleline)]
    private static partial Regex QuotedValue();

    [LoggerMessage(LogLevel.Warning, "Akka.Zab configuration at {Path}: {Reason}")]
    private static partial void LogFailure(ILogger log, string path, string reason);
}
