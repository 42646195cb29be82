using System.Globalization;
using Akka.TestKit;

namespace Akka.Zab.TestKit.Probes;

/// <summary>Records the latest events around a peer, and appends them to every failed assertion of its probes.</summary>
internal sealed class Transcript : ITestKitAssertions
{
    private const int MaxLines = 40;

    private readonly Queue<string> lines = new();

    public void Add(string line)
    {
        lines.Enqueue(line);
        if (lines.Count > MaxLines)
            lines.Dequeue();
    }

    public ProbeException Failure(string message, Exception? cause = null) =>
        new($"{message}\n\nThe latest events, oldest first:\n  {string.Join("\n  ", lines)}", cause);

    public void Fail(string format = "", params object[] args) => throw Failure(Format(format, args));

    public void AssertTrue(bool condition, string format = "", params object[] args)
    {
        if (!condition)
            Fail(format, args);
    }

    public void AssertFalse(bool condition, string format = "", params object[] args) => AssertTrue(!condition, format, args);

    public void AssertEqual<T>(T expected, T actual, string format = "", params object[] args) =>
        AssertEqual(expected, actual, EqualityComparer<T>.Default.Equals, format, args);

    public void AssertEqual<T>(T expected, T actual, Func<T, T, bool> comparer, string format = "", params object[] args)
    {
        if (!comparer(expected, actual))
            throw Failure($"Expected {expected}, but got {actual}. {Format(format, args)}");
    }

    public Exception AssertThrows(Action action) => AssertThrows<Exception>(action);

    public TException AssertThrows<TException>(Action action)
        where TException : Exception => AssertThrowsAsync<TException>(() =>
        {
            action();
            return Task.CompletedTask;
        }).GetAwaiter().GetResult();

    public Task<Exception> AssertThrowsAsync(Func<Task> action) => AssertThrowsAsync<Exception>(action);

    public async Task<TException> AssertThrowsAsync<TException>(Func<Task> action)
        where TException : Exception
    {
        try
        {
            await action().ConfigureAwait(false);
        }
        catch (TException expected)
        {
            return expected;
        }

        throw Failure($"Expected {typeof(TException).Name}, but nothing was thrown.");
    }

    // Without arguments the text may contain the braces of a record.
    private static string Format(string format, object[] args) =>
        args.Length == 0 ? format : string.Format(CultureInfo.InvariantCulture, format, args);
}
