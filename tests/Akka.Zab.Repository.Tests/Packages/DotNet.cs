namespace Akka.Zab.Repo.Tests.Packages;

/// <summary>The SDK's own commands.</summary>
internal static class DotNet
{
    /// <summary>Runs one to its end, and returns what it printed.</summary>
    /// <exception cref="InvalidOperationException">It failed; the message has what it printed.</exception>
    public static Task<string> RunAsync(string folder, IReadOnlyDictionary<string, string> environment, params string[] arguments) =>
        In(folder, arguments).With(environment).OutputAsync();

    /// <summary>Runs a built program until it prints a line with the text, kills it, and returns the line.</summary>
    /// <exception cref="InvalidOperationException">It exited or fell silent; the message has its output.</exception>
    public static async Task<string> RunUntilAsync(string assembly, string text, params string[] arguments)
    {
        using var process = In(Path.GetDirectoryName(assembly)!, [assembly, .. arguments]).Start();
        var errors = process.StandardError.ReadToEndAsync();
        var output = new List<string>();
        var failure = "exited";
        try
        {
            while (await process.StandardOutput.ReadLineAsync().WaitAsync(Hang.Limit) is { } line)
            {
                if (line.Contains(text, StringComparison.Ordinal)) return line;
                output.Add(line);
            }
        }
        catch (TimeoutException)
        {
            failure = $"was silent for {Hang.Limit}";
        }
        finally
        {
            process.Kill();
            output.Add(await errors);
        }
        throw new InvalidOperationException(
            $"{assembly} {failure} and did not print '{text}'. Its output:\n{string.Join('\n', output)}");
    }

    private static Command In(string folder, string[] arguments) => new(["dotnet", .. arguments]) { Folder = folder };
}
