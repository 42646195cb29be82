using System.Diagnostics;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>
/// One process each of Curator and kazoo, which answer a command with a line: <c>try RECIPE PATH</c> (and release at once),
/// <c>start RECIPE PATH</c>, <c>await</c> (until that is held) and <c>release</c>.
/// </summary>
public sealed class OtherClients : IDisposable
{
    public const string Javac = "/usr/bin/javac", CuratorJar = "/usr/share/java/curator-recipes.jar";
    public const string Kazoo = "/usr/lib/python3/dist-packages/kazoo";

    private const string CuratorSource = """
        import java.util.concurrent.*;
        import org.apache.curator.framework.*;
        import org.apache.curator.framework.recipes.leader.*;
        import org.apache.curator.framework.recipes.locks.*;

        public class Peer {
            static CuratorFramework zk;

            static AutoCloseable take(String recipe, String path, long ms) throws Exception {
                var unit = TimeUnit.MILLISECONDS;
                if (recipe.equals("latch")) {
                    var latch = new LeaderLatch(zk, path);
                    latch.start();
                    if (latch.await(ms, unit)) return latch;
                    latch.close();
                    return null;
                }
                if (recipe.equals("selector")) {
                    var leads = new CountDownLatch(1);
                    var selector = new LeaderSelector(zk, path, new LeaderSelectorListenerAdapter() {
                        public void takeLeadership(CuratorFramework client) throws Exception {
                            leads.countDown();
                            new CountDownLatch(1).await();
                        }
                    });
                    selector.start();
                    if (leads.await(ms, unit)) return selector;
                    selector.close();
                    return null;
                }
                InterProcessLock lock = recipe.equals("mutex") ? new InterProcessMutex(zk, path)
                    : recipe.equals("read") ? new InterProcessReadWriteLock(zk, path).readLock()
                    : recipe.equals("write") ? new InterProcessReadWriteLock(zk, path).writeLock()
                    : new InterProcessSemaphoreMutex(zk, path);
                return lock.acquire(ms, unit) ? lock::release : null;
            }

            public static void main(String[] arguments) throws Exception {
                zk = CuratorFrameworkFactory.newClient(arguments[0], new org.apache.curator.retry.RetryOneTime(100));
                zk.start();
                zk.blockUntilConnected();
                // Curator's locks belong to a thread.
                var owner = Executors.newSingleThreadExecutor();
                Future<AutoCloseable> started = null;
                for (var input = new java.util.Scanner(System.in); input.hasNextLine();) {
                    var words = input.nextLine().split(" ");
                    AutoCloseable held = null;
                    if (words[0].equals("start")) started = owner.submit(() -> take(words[1], words[2], 60_000));
                    else if (words[0].equals("await")) held = started.get();
                    else if (words[0].equals("try")) {
                        held = take(words[1], words[2], 200);
                        if (held != null) held.close();
                    } else {
                        var hold = started.get();
                        owner.submit(() -> { hold.close(); return null; }).get();
                    }
                    System.out.println(held != null);
                }
                System.exit(0);
            }
        }
        """;

    private const string KazooSource = """
        import sys
        from concurrent.futures import ThreadPoolExecutor
        from kazoo.client import KazooClient

        zk = KazooClient(sys.argv[1])
        zk.start()
        recipes = {
            "lock": lambda path: zk.Lock(path, extra_lock_patterns=["lock-"]),
            "write": lambda path: zk.WriteLock(path, extra_lock_patterns=["lock-"]),
            "read": lambda path: zk.ReadLock(path, extra_lock_patterns=["-lock-"]),
            "plain": zk.Lock,
            "semaphore": lambda path: zk.Semaphore(path, max_leases=5),
        }
        pool = ThreadPoolExecutor(1)
        for line in sys.stdin:
            command, *words = line.split()
            held = False
            if command == "start":
                lock = recipes[words[0]](words[1])
                started = pool.submit(lock.acquire)
            elif command == "await":
                held = started.result()
            elif command == "try":
                attempt = recipes[words[0]](words[1])
                held = attempt.acquire(blocking=False)
                attempt.release()
            else:
                lock.release()
            print(str(held).lower(), flush=True)
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("zab-peers-").FullName;
    private readonly Dictionary<string, Process> _processes = [];

    /// <summary>Sends a command to "curator" or "kazoo". Returns true if the answer is that it got the lock.</summary>
    public async Task<bool> AskAsync(string client, string server, string command, CancellationToken cancellationToken)
    {
        if (!_processes.TryGetValue(client, out var process)) _processes.Add(client, process = Start(client, server));
        await process.StandardInput.WriteLineAsync(command);
        return bool.Parse(await process.StandardOutput.ReadLineAsync(cancellationToken) ?? throw new IOException($"{client} has exited."));
    }

    public void Dispose()
    {
        foreach (var process in _processes.Values)
        {
            process.Kill();
            process.Dispose();
        }
        Directory.Delete(_folder, recursive: true);
    }

    private Process Start(string client, string server)
    {
        var command = new Command("/usr/bin/python3", "-c", KazooSource, server);
        if (client == "curator")
        {
            var source = Path.Combine(_folder, "Peer.java");
            File.WriteAllText(source, CuratorSource);
            var jars = "curator-client curator-framework curator-recipes zookeeper zookeeper-jute guava slf4j-api slf4j-nop"
                .Split(' ').Select(static jar => $"/usr/share/java/{jar}.jar");
            command = new Command(ZooKeeperProcess.Java, "-XX:TieredStopAtLevel=1", "-cp", string.Join(':', jars), source, server);
        }
        return (command with { InheritsErrors = true }).Start();
    }
}
