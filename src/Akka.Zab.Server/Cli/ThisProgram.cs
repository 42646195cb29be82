namespace Akka.Zab.Server.Cli;

/// <summary>How to run this program again.</summary>
internal static class ThisProgram
{
    /// <summary>Its own file, or <c>dotnet</c> and its <c>zab.dll</c>.</summary>
    /// <exception cref="RefusedException">The system does not say which file it is.</exception>
    public static string[] Command { get; } = Find();

    static string[] Find()
    {
        var program = Environment.ProcessPath
            ?? throw new RefusedException("The program cannot start servers: it does not find its own file.");
        return Path.GetFileNameWithoutExtension(program) == "dotnet"
            ? [program, typeof(ThisProgram).Assembly.Location]
            : [program];
    }
}
