using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>Locates the server program.</summary>
internal static class ZabProgram
{
    /// <summary>
    /// Resolves a path or a program name. A name is searched in PATH, then in .NET's global tools folder, which an IDE
    /// started without a shell may not have in its PATH.
    /// </summary>
    /// <returns>The path, or the name if the program was not found.</returns>
    public static string Find(string program, string folder)
    {
        if (ZabResource.IsLibrary(program)) return program;
        if (program.AsSpan().IndexOfAny('/', '\\') >= 0) return Path.GetFullPath(program, folder);
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .Append(Path.Combine(home, ".dotnet", "tools"));
        var file = OperatingSystem.IsWindows() ? $"{program}.exe" : program;
        return folders.Where(static of => of.Length > 0).Select(of => Path.Combine(of, file)).FirstOrDefault(File.Exists)
            ?? program;
    }

    /// <summary>True if a command returned by <see cref="Find"/> exists, or is the host that runs a .dll.</summary>
    public static bool Exists(string command) => command == "dotnet" || File.Exists(command);
}
