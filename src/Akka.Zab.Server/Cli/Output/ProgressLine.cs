using System.Diagnostics;
using Akka.Zab.Client;

namespace Akka.Zab.Server.Cli.Output;

/// <summary>
/// One line on standard error that shows how far long work has come. It appears only on a terminal and only once the
/// work has taken a moment. Dispose it before printing the result: that erases the line. Thread-safe.
/// </summary>
internal sealed class ProgressLine : IDisposable
{
    private const int MaxWidth = 79;
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly object _gate = new();
    private bool _enabled = !Console.IsErrorRedirected;
    private long _lastShown = Stopwatch.GetTimestamp();
    private int _width;

    /// <summary>Replaces the line's text, at most five times a second; other calls are ignored.</summary>
    public void Report(string text)
    {
        lock (_gate)
        {
            if (!_enabled || Stopwatch.GetElapsedTime(_lastShown) < Interval)
            {
                return;
            }

            // A carriage return cannot take back a line that wrapped or that holds a control character.
            var line = ControlCharacters.Replace(text.Take(MaxWidth), '?');
            Console.Error.Write("\r" + line.PadRight(_width));
            _width = Math.Max(_width, line.Length);
            _lastShown = Stopwatch.GetTimestamp();
        }
    }

    /// <summary>Shows a text with the elapsed time until the result is disposed, for work that reports no progress itself.</summary>
    public IDisposable Keep(string text)
    {
        var began = Stopwatch.GetTimestamp();
        var second = TimeSpan.FromSeconds(1);
        return new Timer(_ => Report($"{text}: {Stopwatch.GetElapsedTime(began).TotalSeconds:F0} s"), null, second, second);
    }

    /// <summary>Erases the line.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_enabled && _width > 0)
            {
                Console.Error.Write("\r" + new string(' ', _width) + "\r");
            }

            _enabled = false;
        }
    }
}
