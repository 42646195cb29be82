namespace Akka.Zab.Server.Tests.Packages;

/// <summary>The SDK's own commands.</summary>
internal static class DotNet
{
    /// <summary>Runs one to its end, and returns what it printed.</summary>
    /// <exception cref="InvalidOperationException">It failed; the message has what it printed.</exception>
    public static Task<string> RunAsync(string folder, IReadOnlyDictionary<string, string> environment, params string[] arguments) =>
        In(folder, arguments).With(environment).OutputAsync();

    /// <summary>Runs one that does not end by itself until a line of its output has a text, and ends it.</summary>
    /// <returns>That line; null if it has ended without one.</returns>
    public static async Task<string?> RunUntilAsync(string folder, string text, params string[] arguments)
    {
        using var process = In(folder, arguments).Start();
        var error = process.StandardError.ReadToEndAsync();
        try
        {
            string? line;
            do line = await process.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(2));
            while (line?.Contains(text, StringComparison.Ordinal) == false);
            return line;
        }
        finally
        {
            process.Kill(entireProcessTree: true);
            await error;
        }
    }

    static Command In(string folder, string[] arguments) => new(["dotnet", .. arguments]) { Folder = folder };
}
