import java.util.ArrayList;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;

/**
 * Contends for one InterProcessMutex. Each input line is "SECONDS HOST:PORT...", with one address for each client, and
 * is answered with the hand-offs per second and the mean milliseconds of an acquisition. One process serves all turns,
 * so that its compiled code is kept.
 */
public class CuratorLock {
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
        for (var i = 1; i < words.length; i++) {
            var client = CuratorFrameworkFactory.builder()
                .connectString(words[i]).ensembleTracker(false).retryPolicy(new RetryOneTime(100)).build();
            client.start();
            client.checkExists().forPath("/");
            clients.add(client);
        }
        var handOffs = new AtomicInteger();
        var waited = new AtomicLong();
        var start = System.nanoTime();
        var duration = Double.parseDouble(words[0]) * 1e9;
        var contenders = new ArrayList<Callable<Void>>();
        for (var client : clients) {
            contenders.add(() -> {
                var mutex = new InterProcessMutex(client, "/mutex");
                while (System.nanoTime() - start < duration) {
                    var asked = System.nanoTime();
                    mutex.acquire();
                    waited.addAndGet(System.nanoTime() - asked);
                    handOffs.incrementAndGet();
                    mutex.release();
                }
                return null;
            });
        }
        var threads = Executors.newCachedThreadPool();
        for (var contender : threads.invokeAll(contenders)) contender.get();
        var perSecond = handOffs.get() * 1e9 / (System.nanoTime() - start);
        threads.shutdown();
        clients.forEach(CuratorFramework::close);
        return perSecond + " " + waited.get() / 1e6 / handOffs.get();
    }
}
