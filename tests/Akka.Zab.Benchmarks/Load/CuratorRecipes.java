import java.io.Closeable;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.curator.framework.recipes.queue.DistributedQueue;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.framework.recipes.queue.QueueConsumer;
import org.apache.curator.framework.recipes.queue.QueueSerializer;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;

/**
 * The loads of RecipeRows.cs with Curator, timed as in LoadRun.cs. "open ID LOAD SIZE HOST:PORT..." sets one up,
 * "run ID SECONDS" is answered with its operations per second, and "close ID" ends it.
 */
public class CuratorRecipes {
    interface Step { void run() throws Exception; }

    interface Put { void items(int count) throws Exception; }

    record Ends(Put put, Step take) { }

    static final int HANG_SECONDS = 300, REFILL_EVERY = 100;
    static final ExecutorService threads = Executors.newCachedThreadPool();

    final ArrayDeque<Closeable> resources = new ArrayDeque<>();
    final List<Step> operations = new ArrayList<>();
    final String[] hosts;
    final String path;
    Step prepare, finish;
    long completed;

    public static void main(String[] args) {
        var opened = new HashMap<String, CuratorRecipes>();
        try {
            for (var input = new Scanner(System.in); input.hasNextLine();) {
                var words = input.nextLine().split(" ");
                var answer = 0.0;
                switch (words[0]) {
                    case "open" -> opened.put(words[1], new CuratorRecipes(
                        words[2], Integer.parseInt(words[3]), Arrays.copyOfRange(words, 4, words.length)));
                    case "run" -> answer = opened.get(words[1]).measure(Double.parseDouble(words[2]));
                    default -> opened.remove(words[1]).close();
                }
                System.out.println(answer);
            }
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    CuratorRecipes(String load, int size, String[] hosts) throws Exception {
        this.hosts = hosts;
        path = "/" + load + "-" + size;
        var client = connect(0);
        if (!load.equals("counter")) client.create().forPath(path);
        switch (load) {
            case "counter" -> counter(client, size);
            case "ids" -> ids(client, size);
            case "queue" -> backlog(client, size);
            case "relay" -> relay(client, size);
            case "update" -> update(client, new byte[size]);
            case "member" -> member(client, new byte[size]);
            case "registry" -> registry(client, size);
            case "discovery" -> discovery(client, size);
            case "actor-watch" -> watch(client, size);
            case "actor-group" -> presence(client, new byte[size]);
            case "actor-lock" -> sharedLock(client, size);
            case "actor-leader" -> leader(client, size);
            default -> throw new IllegalArgumentException("Unknown load " + load);
        }
    }

    double measure(double seconds) throws Exception {
        var untimed = new AtomicLong();
        var start = System.nanoTime();
        var callers = new ArrayList<Callable<Long>>();
        for (var operation : operations) {
            callers.add(() -> {
                var count = 0L;
                do {
                    if (prepare != null) {
                        var before = System.nanoTime();
                        prepare.run();
                        untimed.addAndGet(System.nanoTime() - before);
                    }
                    operation.run();
                    count++;
                } while (System.nanoTime() - start < seconds * 1e9);
                return count;
            });
        }
        var count = 0L;
        for (var caller : threads.invokeAll(callers, (long) seconds + HANG_SECONDS, TimeUnit.SECONDS))
            count += caller.get();
        var perSecond = count * 1e9 / (System.nanoTime() - start - untimed.get());
        completed += count;
        if (finish != null) finish.run();
        return perSecond;
    }

    void close() throws Exception {
        for (var resource : resources) resource.close();
    }

    CuratorFramework connect(int number) throws Exception {
        var client = CuratorFrameworkFactory.builder().connectString(hosts[number % hosts.length])
            .ensembleTracker(false).retryPolicy(new RetryOneTime(100)).build();
        resources.push(client);
        client.start();
        client.checkExists().forPath("/");
        return client;
    }

    void require(boolean isRight, String failure) {
        if (!isRight) throw new IllegalStateException(path + ": " + failure);
    }

    void counter(CuratorFramework first, int clients) throws Exception {
        for (var i = 0; i < clients; i++) {
            // Short random pauses after a conflict give more adds than immediate retries.
            var counter = new DistributedAtomicLong(
                i == 0 ? first : connect(i), path, new ExponentialBackoffRetry(2, 20, 32));
            operations.add(() -> { while (!counter.increment().succeeded()) { } });
            // A conditional write succeeds only with the latest value, while a read could be stale.
            finish = () -> {
                var sum = counter.add(0L);
                require(sum.succeeded() && sum.postValue() == completed, "The sum is wrong.");
            };
        }
    }

    // Curator has no such recipe. The zxid of a set, which ours uses too, is faster than its counter.
    void ids(CuratorFramework first, int clients) throws Exception {
        var issued = ConcurrentHashMap.<Long>newKeySet();
        for (var i = 0; i < clients; i++) {
            var client = i == 0 ? first : connect(i);
            operations.add(() ->
                require(issued.add(client.setData().forPath(path, new byte[0]).getMzxid()), "An id was issued twice."));
        }
    }

    void backlog(CuratorFramework client, int backlog) throws Exception {
        var queue = openQueue(client, backlog, 100);
        var taken = new AtomicInteger();
        prepare = () -> { if (taken.get() == Math.min(backlog, REFILL_EVERY)) queue.put.items(taken.getAndSet(0)); };
        operations.add(() -> {
            taken.incrementAndGet();
            queue.take.run();
        });
    }

    void relay(CuratorFramework client, int bytes) throws Exception {
        var queue = openQueue(client, 10, bytes);
        var producer = Executors.newSingleThreadExecutor();
        resources.push(producer::shutdown);
        operations.add(() -> {
            queue.take.run();
            producer.submit(() -> { queue.put.items(1); return null; });
        });
        finish = () -> producer.submit(() -> { }).get();
    }

    // The consumer holds its item until the next take.
    Ends openQueue(CuratorFramework client, int backlog, int bytes) throws Exception {
        var producer = startQueue(client, null);
        AtomicInteger numbered = new AtomicInteger(), taken = new AtomicInteger();
        Put put = count -> {
            for (var i = 0; i < count; i++)
                producer.put(ByteBuffer.allocate(bytes).putInt(numbered.getAndIncrement()).array());
            require(producer.flushPuts(HANG_SECONDS, TimeUnit.SECONDS), "A put has failed.");
        };
        put.items(backlog + 1);
        var delivered = new LinkedBlockingQueue<byte[]>();
        var processed = new Semaphore(0);
        startQueue(connect(0), new QueueConsumer<>() {
            public void consumeMessage(byte[] item) throws InterruptedException {
                delivered.add(item);
                processed.acquire();
            }

            public void stateChanged(CuratorFramework client, ConnectionState state) { }
        });
        delivered.take();
        return new Ends(put, () -> {
            processed.release();
            var number = ByteBuffer.wrap(delivered.take()).getInt();
            require(number == taken.incrementAndGet(), "An item is lost, repeated or out of order.");
        });
    }

    // With a lock path, an item is deleted only after it was processed, as in ZabQueue.
    DistributedQueue<byte[]> startQueue(CuratorFramework client, QueueConsumer<byte[]> consumer) throws Exception {
        var asIs = new QueueSerializer<byte[]>() {
            public byte[] serialize(byte[] item) { return item; }

            public byte[] deserialize(byte[] bytes) { return bytes; }
        };
        var queue = QueueBuilder.builder(client, consumer, asIs, path + "/items").lockPath(path + "/claims")
            .buildQueue();
        resources.push(queue);
        queue.start();
        return queue;
    }

    // GroupMember writes in the background, so this load and the next send its requests themselves.
    void update(CuratorFramework client, byte[] data) throws Exception {
        var member = client.create().withMode(CreateMode.EPHEMERAL).forPath(path + "/member");
        operations.add(() -> {
            data[0]++;
            client.setData().forPath(member, data);
        });
        finish = () -> require(Arrays.equals(client.getData().forPath(member), data), "An update is lost.");
    }

    void member(CuratorFramework client, byte[] data) {
        operations.add(() ->
            client.delete().forPath(client.create().withMode(CreateMode.EPHEMERAL).forPath(path + "/member", data)));
        finish = () -> require(client.getChildren().forPath(path).isEmpty(), "The member has not left.");
    }

    void presence(CuratorFramework client, byte[] data) {
        operations.add(() -> {
            try (var member = new PersistentNode(client, CreateMode.EPHEMERAL, false, path + "/member", data)) {
                member.start();
                require(member.waitForInitialCreate(HANG_SECONDS, TimeUnit.SECONDS), "The member has not joined.");
            }
        });
        finish = () -> require(client.getChildren().forPath(path).isEmpty(), "The member has not left.");
    }

    // The gets are pipelined, like ours.
    void registry(CuratorFramework client, int instances) throws Exception {
        register(client, instances);
        operations.add(() -> {
            var names = client.getChildren().forPath(path);
            var found = new ArrayList<String>();
            var pending = new CountDownLatch(names.size());
            for (var name : names) {
                client.getData().inBackground((sender, reply) -> {
                    if (reply.getData() != null) found.add(new String(reply.getData()));
                    pending.countDown();
                }).forPath(path + "/" + name);
            }
            pending.await();
            require(found.size() == instances, "An instance is missing.");
        });
    }

    // A listener decodes each entry once, and a lookup copies the list.
    void discovery(CuratorFramework client, int instances) throws Exception {
        register(client, instances);
        var known = new ConcurrentHashMap<String, String>();
        startCache((type, before, after) -> {
            if (after == null) known.remove(before.getPath());
            else if (!after.getPath().equals(path)) known.put(after.getPath(), new String(after.getData()));
        });
        operations.add(() -> require(new ArrayList<>(known.values()).size() == instances, "An instance is missing."));
    }

    void register(CuratorFramework client, int instances) throws Exception {
        var creates = new ArrayList<CuratorOp>();
        for (var i = 0; i < instances; i++) {
            var json = "{\"id\":\"%d\",\"address\":\"http://127.0.0.1:%d\",\"weight\":1,\"metadata\":{},"
                .formatted(i, 8000 + i) + "\"healthy\":true}";
            creates.add(client.transactionOp().create().withMode(CreateMode.EPHEMERAL)
                .forPath(path + "/" + i, json.getBytes()));
        }
        client.transaction().forOperations(creates);
    }

    void watch(CuratorFramework writer, int watchers) throws Exception {
        var watching = connect(0);
        var events = new Audience(watchers);
        for (var i = 0; i < watchers; i++) {
            watching.watchers().add().withMode(AddWatchMode.PERSISTENT).usingWatcher(new Watcher() {
                public void process(WatchedEvent event) {
                    if (event.getType() == Event.EventType.NodeDataChanged) events.arrive();
                }
            }).forPath(path);
        }
        operations.add(() -> events.expect(() -> writer.setData().forPath(path, new byte[0])));
    }

    void sharedLock(CuratorFramework client, int readers) {
        for (var i = 0; i < readers; i++) {
            var lock = new InterProcessReadWriteLock(client, path).readLock();
            operations.add(() -> {
                lock.acquire();
                lock.release();
            });
        }
        finish = () -> require(client.getChildren().forPath(path).isEmpty(), "The lock is still held.");
    }

    // Only a candidate is told of leaders, so the followers listen to a cache of the election's znodes.
    void leader(CuratorFramework client, int followers) throws Exception {
        var events = new Audience(followers);
        var cache = startCache((type, before, after) -> { });
        for (var i = 0; i < followers; i++)
            cache.listenable().addListener(CuratorCacheListener.builder()
                .forAll((type, before, after) -> events.arrive()).build());
        operations.add(() -> {
            var latch = new LeaderLatch(client, path);
            events.expect(() -> {
                latch.start();
                latch.await();
            });
            events.expect(latch::close);
        });
    }

    CuratorCache startCache(CuratorCacheListener listener) throws Exception {
        var cache = CuratorCache.build(connect(0), path);
        var loaded = new CountDownLatch(1);
        resources.push(cache);
        cache.listenable().addListener(
            CuratorCacheListener.builder().forAll(listener).forInitialized(loaded::countDown).build());
        cache.start();
        loaded.await();
        return cache;
    }

    /** Listeners that all receive the same events. */
    static class Audience {
        final int size;
        volatile CountDownLatch missing;

        Audience(int size) { this.size = size; }

        void arrive() { missing.countDown(); }

        void expect(Step cause) throws Exception {
            missing = new CountDownLatch(size);
            cause.run();
            missing.await();
        }
    }
}
