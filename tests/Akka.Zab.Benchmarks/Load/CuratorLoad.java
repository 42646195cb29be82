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
 * Contends for one InterProcessMutex. Each input line is "NAME SECONDS HOST:PORT...", with the lock's name and one
 * address for each client. It is answered with the acquisitions per second, and their mean milliseconds.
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
        var waited = new AtomicLong();
        var start = System.nanoTime();
        var duration = Double.parseDouble(words[1]) * 1e9;
        var contenders = new ArrayList<Callable<Void>>();
        for (var client : clients) {
            contenders.add(() -> {
                var mutex = new InterProcessMutex(client, "/" + words[0]);
                while (System.nanoTime() - start < duration) {
                    var asked = System.nanoTime();
                    mutex.acquire();
                    waited.addAndGet(System.nanoTime() - asked);
                    done.incrementAndGet();
                    mutex.release();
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
