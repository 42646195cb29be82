using System.Diagnostics;
using System.Runtime.InteropServices;
using Akka.Zab.Server.Tests.Examples;

namespace Akka.Zab.Server.Tests.Replacement;

/// <summary>
/// A possible next version of the program, whose server protocol has one more field and one more message. It is compiled from the
/// current sources with these changes.
/// </summary>
internal sealed class NextVersion : IDisposable
{
    const string Library = "Akka.Zab";

    static readonly Change[] _changes =
    [
        new("LinkMessages.cs", "int Current = 9;", "int Current = 10;"),
        new(
            "LinkMessages.cs",
            "public int RecordedSince { get; init; }",
            """
            public int RecordedSince { get; init; }
            public string? Motto { get; init; } = "onward";
            }

            internal sealed record Greeting(long Link, long Number, string Words) : LinkMessage(Link, Number)
            {
            """),
        new(
            "ServerMessageRegistry.cs",
            "f.Int32(m.RecordedSince) }),",
            """
            f.Int32(m.RecordedSince), Motto = f.TextOrNull(m.Motto) }),
            Of<Greeting>("greeting/1", (f, m) => new(f.Int64(m.Link), f.Int64(m.Number), f.Text(m.Words))),
            """),
        new(
            "LeaderJoin.cs",
            "Phase = JoinPhase.Establishing;",
            """
            Phase = JoinPhase.Establishing;
            Akka.Event.LoggingExtensions.Info(Log, "The leader's motto: {0}", newLeader.Motto ?? "none");
            """),
        new(
            "Following.cs",
            "join.Complete();",
            """join.Complete(); if (join.Version >= 10) link.Send(new Greeting(link.Id, link.Next(), "good day"));"""),
        new(
            "Leading.cs",
            "case PeerPong pong:",
            """
            case Greeting greeting:
                Log.Info("Server {0} says {1}", learner.Server, greeting.Words);
                break;
            case PeerPong pong:
            """),
    ];

    readonly string _folder = Directory.CreateTempSubdirectory("zab-next-").FullName;

    /// <param name="File">The name of the file, anywhere in <c>Protocol/</c>.</param>
    /// <param name="Old">The text to replace. It must occur exactly once.</param>
    /// <param name="New">The replacement.</param>
    sealed record Change(string File, string Old, string New);

    /// <summary>The program.</summary>
    public string Program => Path.Combine(_folder, "program", "zab.dll");

    public static async Task<NextVersion> BuildAsync()
    {
        var next = new NextVersion();
        try
        {
            Copy(AppContext.BaseDirectory, Path.GetDirectoryName(next.Program)!);
            await next.CompileAsync();
            return next;
        }
        catch
        {
            next.Dispose();
            throw;
        }
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    async Task CompileAsync()
    {
        var project = Path.Combine(Repository.Folder, "src", Library);
        var sources = Path.Combine(_folder, "sources");
        Copy(project, sources);
        foreach (var change in _changes)
        {
            var file = Directory.GetFiles(Path.Combine(sources, "Protocol"), change.File, SearchOption.AllDirectories).Single();
            var parts = File.ReadAllText(file).Split(change.Old);
            Assert.True(parts.Length == 2, $"{change.File} has \"{change.Old}\" {parts.Length - 1} times, not once.");
            File.WriteAllText(file, string.Join(change.New, parts));
        }

        File.WriteAllText(
            Path.Combine(sources, "Next.cs"),
            $"""
             global using System; global using System.Collections.Generic; global using System.IO; global using System.Linq;
             global using System.Threading; global using System.Threading.Tasks;
             [assembly: System.Reflection.AssemblyVersion("{typeof(Zab).Assembly.GetName().Version}")]
             [assembly: System.Runtime.CompilerServices.InternalsVisibleTo("Akka.Zab.ZooKeeper")]
             [assembly: System.Runtime.CompilerServices.InternalsVisibleTo("zab")]
             """);
        // LanguageExt.Core is excluded, as in the project, because it has extension methods in the global namespace.
        string[] left = [Library, "LanguageExt.Core"];
        var references = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(file => !left.Contains(Path.GetFileNameWithoutExtension(file)));
        var arguments = Path.Combine(_folder, "arguments");
        File.WriteAllLines(
            arguments,
            [
                "-nologo", "-target:library", "-langversion:14", "-nullable:enable", "-warn:0", "-nostdlib",
                $"-out:\"{Path.Combine(Path.GetDirectoryName(Program)!, Library)}.dll\"",
                $"-resource:\"{project}/reference.conf\",{Library}.reference.conf",
                .. references.Select(file => $"-reference:\"{file}\""),
                .. Directory.GetFiles(sources, "*.cs", SearchOption.AllDirectories).Select(file => $"\"{file}\""),
            ]);
        await new Command(Command.DotNetHost, Compiler(), "-noconfig", "-shared", $"@{arguments}").OutputAsync();
    }

    /// <summary>Finds the C# compiler of the newest SDK next to the runtime.</summary>
    static string Compiler()
    {
        var dotnet = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));
        return Directory.GetFiles(Path.Combine(dotnet, "sdk"), "csc.dll", SearchOption.AllDirectories)
            .MaxBy(File.GetLastWriteTimeUtc) ?? throw new FileNotFoundException($"There is no compiler in {dotnet}.");
    }

    static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var file in Directory.GetFiles(from)) File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        foreach (var folder in Directory.GetDirectories(from))
            if (Path.GetFileName(folder) is not ("bin" or "obj") and var name) Copy(folder, Path.Combine(to, name));
    }
}
