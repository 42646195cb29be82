namespace Akka.Zab.Testing;

/// <summary>The files of the clone that the tests were built from.</summary>
public static class Repository
{
    /// <summary>The folder that has the solution.</summary>
    public static string Folder { get; } = Find();

    public static string Hocon => Path.Combine(Folder, "hocon");

    /// <summary>The path of a project's output file, in the configuration of this process.</summary>
    /// <param name="project">Its folder, such as <c>src/Akka.Zab.Server</c>.</param>
    /// <param name="file">The name of the file.</param>
    public static string Built(string project, string file)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        return Path.GetFullPath(Path.Combine(Folder, project, "bin", own.Parent!.Name, own.Name, file));
    }

    /// <summary>A command of the benchmark program, which the test's project must have built.</summary>
    public static Command Benchmarks(params string[] arguments) =>
        new([Command.DotNetHost, Built("tests/Akka.Zab.Benchmarks", "zab-benchmarks.dll"), .. arguments]);

    private static string Find()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "Akka.Zab.sln")))
            folder = folder.Parent ?? throw new InvalidOperationException("Run a build inside the repository.");
        return folder.FullName;
    }
}
