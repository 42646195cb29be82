import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher;

/** The Curator client of a live migration. MovingClient.cs describes its commands. */
public final class CuratorMove {
    private final CountDownLatch stopped = new CountDownLatch(1), fired = new CountDownLatch(1);
    private final Semaphore progress = new Semaphore(0);
    private final String root;
    private final CuratorFramework holder, waiter;
    private final InterProcessMutex lock;
    private final Future<Boolean> acquired;
    private final Future<List<String>> acknowledged;

    private CuratorMove(String hosts, String root) throws Exception {
        this.root = root;
        holder = connect(hosts);
        waiter = connect(hosts);
        holder.create().creatingParentsIfNeeded().forPath(root + "/writes");
        lock = new InterProcessMutex(holder, root + "/lock");
        lock.acquire();
        waiter.create().forPath(root + "/watched");
        waiter.getData().usingWatcher((Watcher) event -> {
            if (event.getType() == Watcher.Event.EventType.NodeDataChanged) fired.countDown();
        }).forPath(root + "/watched");
        ExecutorService threads = Executors.newCachedThreadPool();
        acquired = threads.submit(() -> new InterProcessMutex(waiter, root + "/lock").acquire(3600, SECONDS));
        while (lock.getParticipantNodes().size() < 2) Thread.yield();
        acknowledged = threads.submit(this::write);
    }

    public static void main(String[] arguments) {
        try {
            CuratorMove client = new CuratorMove(arguments[0], arguments[1]);
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
            for (String line; (line = input.readLine()) != null;) System.out.println("answer: " + client.run(line));
            System.exit(0);
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private static CuratorFramework connect(String hosts) {
        CuratorFramework client = CuratorFrameworkFactory.newClient(hosts, 60_000, 60_000, new RetryForever(50));
        client.start();
        return client;
    }

    private String run(String command) throws Exception {
        switch (command) {
            case "write":
                progress.drainPermits();
                return String.valueOf(progress.tryAcquire(10, 60, SECONDS));
            case "state":
                return String.format(
                    "%x %x acquired=%b fired=%b", sessionOf(holder), sessionOf(waiter), acquired.isDone(), fired.getCount() == 0);
            case "stop":
                stopped.countDown();
                return String.join(" ", acknowledged.get());
            case "release":
                holder.setData().forPath(root + "/watched", new byte[1]);
                lock.release();
                return String.format("acquired=%b fired=%b", acquired.get(30, SECONDS), fired.await(30, SECONDS));
            default:
                throw new IllegalArgumentException(command);
        }
    }

    private List<String> write() throws Exception {
        List<String> names = new ArrayList<>();
        while (!stopped.await(10, MILLISECONDS)) {
            String path = holder.create().withMode(CreateMode.PERSISTENT_SEQUENTIAL).forPath(root + "/writes/" + names.size() + "-");
            names.add(path.substring(path.lastIndexOf('/') + 1));
            progress.release();
        }
        return names;
    }

    private long sessionOf(CuratorFramework client) throws Exception {
        client.checkExists().forPath(root);
        return client.getZookeeperClient().getZooKeeper().getSessionId();
    }
}
