namespace Akka.Zab.Migration.Tests;

/// <summary>
/// A kazoo or Curator program with two sessions. One holds <c>ROOT/lock</c> and keeps creating children of <c>ROOT/writes</c>;
/// the other waits for that lock and watches <c>ROOT/watched</c>. The program answers each line of its input with one line.
/// </summary>
internal sealed class MovingClient(string root, ZabProcess process) : IAsyncDisposable
{
    public const string Python = "/usr/bin/python3", Kazoo = "/usr/lib/python3/dist-packages/kazoo/recipe/lock.py";
    public const string Javac = "/usr/bin/javac", Curator = "/usr/share/java/curator-recipes.jar";

    private const string Jars = $"/usr/share/java/slf4j-nop.jar:{ZooKeeperProcess.Jar}:{Curator}", Answer = "answer: ";

    public string Root => root;

    public static MovingClient StartKazoo(string hosts) =>
        new("/kazoo", ZabProcess.StartProgram(Python, Source("kazoo_move.py"), hosts, "/kazoo"));

    public static Task CompileCuratorAsync(string classes) => new Command(
        Javac, "-J-XX:TieredStopAtLevel=1", "-proc:none", "-d", classes, "-cp", Jars,
        Source("CuratorMove.java")).OutputAsync();

    public static MovingClient StartCurator(string hosts, string classes) => new("/curator", ZabProcess.StartProgram(
        ZooKeeperProcess.Java, [.. SmallQuorum.JavaOptions, "-cp", $"{classes}:{Jars}", "CuratorMove", hosts, "/curator"]));

    /// <summary>Waits until ten more writes are acknowledged.</summary>
    public async Task WriteMoreAsync() => Assert.True(await AskAsync("write") == "true", process.Output);

    /// <summary>Returns both session ids, whether the waiter has the lock, and whether the watch has fired.</summary>
    public Task<string> StateAsync() => AskAsync("state");

    /// <summary>Stops writing, and returns the names of all acknowledged znodes.</summary>
    public async Task<string[]> StopAsync() => (await AskAsync("stop")).Split(' ');

    /// <summary>Changes the watched znode and releases the lock. Returns whether the waiter got the lock and the event.</summary>
    public Task<string> ReleaseAsync() => AskAsync("release");

    public ValueTask DisposeAsync() => process.DisposeAsync();

    private async Task<string> AskAsync(string command)
    {
        process.Type($"{command}\n");
        return (await process.LineAsync(Answer))[Answer.Length..];
    }

    private static string Source(string name) => Path.Combine(AppContext.BaseDirectory, "Data", name);
}
