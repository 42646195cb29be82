namespace Akka.Zab.Benchmarks.Failures;

/// <summary>Runs a mode of this program in its own Linux namespaces, where it can cut links between servers.</summary>
internal static class Namespaces
{
    /// <summary>The first argument of the process inside. The folder and the original arguments follow it.</summary>
    public const string Mode = "in-namespaces";

    /// <summary>Starts this program again, copies its output, and returns its exit code.</summary>
    public static async Task<int> RunAsync(string work, string[] arguments)
    {
        var command = Command.For(typeof(Namespaces).Assembly, [Mode, work, .. arguments])
            .Under(ServerNetwork.Namespaces).InOwnSession();
        using var process = (command with { InheritsErrors = true }).Start();
        while (await process.StandardOutput.ReadLineAsync() is { } line)
            Console.WriteLine(line);
        await process.WaitForExitAsync();
        return process.ExitCode;
    }

    /// <summary>Ties this process to the one that started it. Call this before you create a network.</summary>
    /// <exception cref="InvalidOperationException"><see cref="RunAsync"/> did not start this process.</exception>
    public static void Enter()
    {
        if (Environment.ProcessId != 1)
            throw new InvalidOperationException($"The mode {Mode} is internal. Omit it and the folder.");
        ServerNetwork.ExitWhenInputEnds();
    }

    /// <summary>Calls <see cref="Enter"/>, and creates the network of three servers.</summary>
    public static ServerNetwork CreateNetwork()
    {
        Enter();
        return new ServerNetwork([1, 2, 3]);
    }
}
