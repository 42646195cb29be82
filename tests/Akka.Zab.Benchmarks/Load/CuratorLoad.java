import java.util.ArrayList;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.retry.RetryOneTime;

/**
 * Contends for one InterProcessMutex or DistributedAtomicLong. Each input line is "mutex|counter SECONDS HOST:PORT...",
 * with one address for each client. It is answered with the operations per second, and the mean milliseconds of an
 * acquisition or an add.
 */
public class CuratorLoad {
    public static void main(String[] args) {
        try {
            for (var input = new Scanner(System.in); input.hasNextLine();)
                System.out.println(measure(input.nextLine().split(" ")));
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    static String measure(String[] words) throws Exception {
        var clients = new ArrayList<CuratorFramework>();
        for (var i = 2; i < words.length; i++) {
            var client = CuratorFrameworkFactory.builder()
                .connectString(words[i]).ensembleTracker(false).retryPolicy(new RetryOneTime(100)).build();
            client.start();
            client.checkExists().forPath("/");
            clients.add(client);
        }
        var done = new AtomicInteger();
        var isMutex = words[0].equals("mutex");
        var waited = new AtomicLong();
        var start = System.nanoTime();
        var duration = Double.parseDouble(words[1]) * 1e9;
        var contenders = new ArrayList<Callable<Void>>();
        for (var client : clients) {
            contenders.add(() -> {
                var mutex = new InterProcessMutex(client, "/mutex");
                // Short random pauses after a conflict give more adds than immediate retries.
                var counter = new DistributedAtomicLong(client, "/counter", new ExponentialBackoffRetry(2, 20, 32));
                while (System.nanoTime() - start < duration) {
                    var asked = System.nanoTime();
                    if (isMutex) mutex.acquire();
                    else if (!counter.increment().succeeded()) continue;
                    waited.addAndGet(System.nanoTime() - asked);
                    done.incrementAndGet();
                    if (isMutex) mutex.release();
                }
                return null;
            });
        }
        var threads = Executors.newCachedThreadPool();
        for (var contender : threads.invokeAll(contenders)) contender.get();
        var perSecond = done.get() * 1e9 / (System.nanoTime() - start);
        threads.shutdown();
        clients.forEach(CuratorFramework::close);
        return perSecond + " " + waited.get() / 1e6 / done.get();
    }
}
