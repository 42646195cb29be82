using System.Text;
using System.Text.RegularExpressions;
using Akka.Zab.Journal;

namespace Akka.Zab.Repo.Tests.Platforms;

/// <summary>SQLite's native library decides on which Linux a server starts.</summary>
public sealed class GlibcTests
{
    private const string Library = "libe_sqlite3.so", Floor = $"glibc {SqliteLibrary.MinGlibc}";

    [Theory]
    [InlineData("linux-x64")]
    [InlineData("linux-arm64")]
    public void The_library_needs_exactly_the_floor(string platform)
    {
        var file = Path.Combine(AppContext.BaseDirectory, "runtimes", platform, "native", Library);
        var versions =
            from name in Regex.Matches(File.ReadAllText(file, Encoding.Latin1), @"\0GLIBC_([0-9.]+)")
            select Version.Parse(name.Groups[1].Value);

        Assert.Equal(Version.Parse(SqliteLibrary.MinGlibc), versions.Max());
    }

    [Fact]
    public void The_README_names_the_floor() =>
        Assert.Contains(Floor, File.ReadAllText(Path.Combine(Repository.Folder, "README.md")));

    [ToolFact("/etc/ld.so.conf")]
    [Trait("Tier", "System")]
    public async Task An_older_glibc_is_named_with_its_remedy_and_is_not_taken_for_damage()
    {
        using var files = new FolderOfFiles();
        var program = CopyForFutureGlibc(files);
        var config = files.Write("zab.conf", "akka.zab.client-port { host = \"127.0.0.1\", port = 0 }");
        var data = files.PathOf("data");
        string[] server = ["server", "--config", config, "--data", data];

        await AssertRefusedAsync(server);
        await using (var working = ZabProcess.Start(server)) await working.LineAsync("serves after");
        await AssertRefusedAsync(server);
        await AssertRefusedAsync("verify", data);
        await AssertRefusedAsync("begin", "--config", config, "--data", data);

        async Task AssertRefusedAsync(params string[] arguments)
        {
            await using var zab = ZabProcess.StartBuild(program, new Dictionary<string, string>(), arguments);
            Assert.True(await zab.ExitAsync() == ExitCode.Refused, zab.Transcript);
            Assert.Matches($"zab: .*needs {Floor} .* container", zab.Output);
            Assert.DoesNotContain("damaged", zab.Output);
        }
    }

    /// <summary>Copies the program, with a SQLite that needs a version of glibc that no machine has.</summary>
    private static string CopyForFutureGlibc(FolderOfFiles files)
    {
        var source = Path.GetDirectoryName(ZabProcess.Program)!;
        var needed = Encoding.ASCII.GetBytes($"\0GLIBC_{SqliteLibrary.MinGlibc}\0");
        foreach (var file in Directory.GetFiles(source, "*", SearchOption.AllDirectories))
        {
            if (Path.GetExtension(file) is not (".dll" or ".json" or ".so")) continue;
            var content = File.ReadAllBytes(file);
            if (Path.GetFileName(file) == Library && content.AsSpan().IndexOf(needed) is >= 0 and var at)
                "\0GLIBC_9"u8.CopyTo(content.AsSpan(at));
            files.Write($"program/{Path.GetRelativePath(source, file)}", content);
        }
        return files.PathOf("program/zab.dll");
    }
}
