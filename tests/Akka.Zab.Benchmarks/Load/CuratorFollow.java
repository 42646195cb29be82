import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Scanner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.retry.RetryOneTime;

/**
 * Follows a subtree with CuratorCache, while another client updates one znode at a time. The commands and their answers
 * are those of FollowRun.cs: "open HOST:PORT ROOT", "write SECONDS PATH..." and "close".
 */
public class CuratorFollow {
    static final LinkedBlockingQueue<Long> arrivals = new LinkedBlockingQueue<>();
    static CuratorFramework writer, reader;
    static CuratorCache cache;

    public static void main(String[] args) {
        try {
            for (var input = new Scanner(System.in); input.hasNextLine();) {
                var words = input.nextLine().split(" ");
                System.out.println(switch (words[0]) {
                    case "open" -> open(words[1], words[2]);
                    case "write" -> write(Double.parseDouble(words[1]), Arrays.copyOfRange(words, 2, words.length));
                    default -> close();
                });
            }
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    static CuratorFramework connect(String host) throws Exception {
        var client = CuratorFrameworkFactory.builder()
            .connectString(host).ensembleTracker(false).retryPolicy(new RetryOneTime(100)).build();
        client.start();
        client.checkExists().forPath("/");
        return client;
    }

    static String open(String host, String root) throws Exception {
        if (writer == null) {
            writer = connect(host);
            reader = connect(host);
        }
        var loaded = new CountDownLatch(1);
        var start = System.nanoTime();
        cache = CuratorCache.build(reader, root);
        cache.listenable().addListener(CuratorCacheListener.builder()
            .forChanges((before, after) -> arrivals.add(System.nanoTime())).forInitialized(loaded::countDown).build());
        cache.start();
        loaded.await();
        return (System.nanoTime() - start) / 1e6 + " " + cache.size();
    }

    static String close() throws Exception {
        cache.close();
        cache = null;
        reader.checkExists().forPath("/");
        return "0";
    }

    static String write(double seconds, String[] paths) throws Exception {
        var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        var delays = new long[1 << 20];
        var data = new byte[100];
        long bytes = allocated(), cpu = system.getProcessCpuTime(), start = System.nanoTime();
        var count = 0;
        for (; System.nanoTime() - start < seconds * 1e9; count++) {
            var sent = System.nanoTime();
            writer.setData().forPath(paths[count % paths.length], data);
            delays[count] = (cache == null ? System.nanoTime() : arrivals.take()) - sent;
        }
        var cost = (system.getProcessCpuTime() - cpu) / 1e3 / count + " " + (allocated() - bytes) / count;
        Arrays.sort(delays, 0, count);
        return delays[count / 2] / 1e6 + " " + delays[count * 99 / 100] / 1e6 + " " + cost;
    }

    static long allocated() {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.getThreadAllocatedBytes(threads.getAllThreadIds())).filter(one -> one > 0).sum();
    }
}
