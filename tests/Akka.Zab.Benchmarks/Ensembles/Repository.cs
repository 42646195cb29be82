namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>Where this program was built from.</summary>
internal static class Repository
{
    public static string Root { get; } = Find();

    /// <summary>
    /// The program that is measured: what the variable ZAB_PROGRAM names, or else what was built along with this one.
    /// </summary>
    public static string Server
    {
        get
        {
            if (Environment.GetEnvironmentVariable("ZAB_PROGRAM") is { Length: > 0 } program) return program;
            var configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
            return Path.Combine(Root, "src", "Akka.Zab.Server", "bin", configuration, "net10.0", "zab.dll");
        }
    }

    private static string Find()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "Akka.Zab.sln")))
            folder = folder.Parent ?? throw new InvalidOperationException("Run this program from a build inside the repository.");
        return folder.FullName;
    }
}
