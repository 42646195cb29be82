// etcdflood: a load generator for etcd's v3 API, the counterpart of zkflood.c (same modes, same line of output).
//
//	etcdflood -s HOST:PORT[,HOST:PORT...] -m MODE [-c connections] [-w in flight per connection] [-v value bytes]
//	          [-k keys per connection] [-d seconds] [-n operations] [-r read percent] [-l]
//
// Modes (connection i goes to host i mod n; reads are serializable, as ZooKeeper's are, unless -l is given):
//
//	set get mixed   throughput and latency
//	lease           the same for new keys on an existing lease, one per connection (ZooKeeper's ephemeral)
//	watch           -w watchers on each connection, all on one key; -n changes: time until all are notified
//	fill            puts -n new keys of -v bytes, for a look at the servers' memory afterwards
//	gap             a put to every server each 5 ms, none waiting for another, for -d seconds: the longest time
//	                without an acknowledged one. Kill the leader meanwhile.
//
// Prints one line of key=value pairs; client_cpu_s is this program's own CPU time during the measurement.
// Exit status 0 if nothing failed. side-by-side builds it, with Debian's golang-go and golang-etcd-server-dev.
package main

import (
	"context"
	"flag"
	"fmt"
	"math"
	"math/rand"
	"os"
	"runtime/debug"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.uber.org/zap"
)

var (
	hosts   = flag.String("s", "127.0.0.1:2379", "client addresses, comma-separated")
	mode    = flag.String("m", "set", "set get mixed lease watch fill gap")
	conns   = flag.Int("c", 12, "connections")
	window  = flag.Int("w", 64, "requests in flight (watch: watchers) per connection")
	size    = flag.Int("v", 128, "value bytes")
	keys    = flag.Int("k", 64, "keys per connection")
	seconds = flag.Float64("d", 10, "seconds")
	limit   = flag.Int64("n", 0, "operations, 0 for no limit (watch: changes)")
	readPct = flag.Int("r", 90, "read percent of mixed")
	linear  = flag.Bool("l", false, "linearizable reads")
	root    = fmt.Sprintf("/etcdflood-%d", os.Getpid())
	ctx     = context.Background()
	quiet   = zap.Config{Level: zap.NewAtomicLevelAt(zap.FatalLevel), Encoding: "json"} // errors are counted, not logged
)

func die(err error) {
	if err != nil {
		fmt.Printf("mode=%s error=%v\n", *mode, err)
		os.Exit(1)
	}
}

func cpu() float64 {
	var u syscall.Rusage
	die(syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return time.Duration(u.Utime.Nano() + u.Stime.Nano()).Seconds()
}

// connect opens n connections, each to one server only, so that the load is spread evenly.
func connect(n int) []*clientv3.Client {
	list, out := strings.Split(*hosts, ","), make([]*clientv3.Client, n)
	each(n, func(i int) {
		c, err := clientv3.New(clientv3.Config{Endpoints: []string{list[i%len(list)]}, DialTimeout: 30 * time.Second, LogConfig: &quiet})
		die(err)
		out[i] = c
	})
	return out
}

// each runs f(0) to f(n-1) at the same time and waits for all.
func each(n int, f func(i int)) {
	var all sync.WaitGroup
	for i := 0; i < n; i++ {
		all.Add(1)
		go func(i int) { defer all.Done(); f(i) }(i)
	}
	all.Wait()
}

func quantile(sorted []float64, q float64) float64 {
	return append(sorted, 0)[int(q*math.Max(0, float64(len(sorted)-1)))]
}

func flood() {
	if *mode == "fill" {
		*seconds = 3600 // -n ends the run
	}
	value, cs := strings.Repeat("x", *size), connect(*conns)
	leases := make([]clientv3.LeaseID, *conns)
	each(*conns, func(i int) {
		if *mode == "lease" {
			l, err := cs[i].Grant(ctx, 600)
			die(err)
			leases[i] = l.ID
		} else if *mode != "fill" {
			for k := 0; k < *keys; k++ {
				_, err := cs[i].Put(ctx, fmt.Sprintf("%s/c%d/k%d", root, i, k), value)
				die(err)
			}
		}
	})
	read := []clientv3.OpOption{clientv3.WithSerializable()}
	if *linear {
		read = nil
	}
	var issued, done, failed int64
	var firstError atomic.Value
	took := make([][]float64, *conns**window)
	start, before := time.Now(), cpu()
	end := start.Add(time.Duration(*seconds * 1e9))
	each(len(took), func(g int) {
		i, r := g%*conns, rand.New(rand.NewSource(int64(g)))
		for t := time.Now(); t.Before(end); {
			n := atomic.AddInt64(&issued, 1)
			if *limit > 0 && n > *limit {
				return
			}
			var err error
			key := fmt.Sprintf("%s/c%d/k%d", root, i, r.Intn(*keys))
			switch {
			case *mode == "get" || *mode == "mixed" && r.Intn(100) < *readPct:
				var got *clientv3.GetResponse
				got, err = cs[i].Get(ctx, key, read...)
				if err == nil && (len(got.Kvs) != 1 || len(got.Kvs[0].Value) != *size) {
					err = fmt.Errorf("a get without its value")
				}
			case *mode == "lease" || *mode == "fill": // fill's leases are 0, which is none
				_, err = cs[i].Put(ctx, fmt.Sprintf("%s/d%d/n%d", root, n/1000, n%1000), value, clientv3.WithLease(leases[i]))
			default:
				_, err = cs[i].Put(ctx, key, value)
			}
			now := time.Now()
			if err != nil {
				atomic.AddInt64(&failed, 1)
				firstError.CompareAndSwap(nil, err.Error())
			} else if now.Before(end) {
				atomic.AddInt64(&done, 1)
				took[g] = append(took[g], now.Sub(t).Seconds()*1e3)
			}
			t = now
		}
	})
	used, ran := cpu()-before, math.Min(*seconds, time.Since(start).Seconds()) // later replies were not counted
	var all []float64
	for _, t := range took {
		all = append(all, t...)
	}
	sort.Float64s(all)
	fmt.Printf("mode=%s conns=%d window=%d value=%d secs=%.2f ops=%d ops_per_s=%.0f p50_ms=%.3f p95_ms=%.3f p99_ms=%.3f max_ms=%.1f failed=%d client_cpu_s=%.2f first_error=%v\n",
		*mode, *conns, *window, *size, ran, done, float64(done)/ran, quantile(all, .5), quantile(all, .95), quantile(all, .99), quantile(all, 1), failed, used, firstError.Load())
	if failed > 0 {
		os.Exit(1)
	}
}

func watch() {
	cs, n := connect(*conns+1), int64(*conns**window)
	heard, ready, key := make(chan struct{}, n), make(chan struct{}, n), root+"/w"
	for i := 0; i < int(n); i++ {
		go func(c *clientv3.Client) {
			for r := range c.Watch(ctx, key, clientv3.WithCreatedNotify()) {
				die(r.Err())
				if r.Created {
					ready <- struct{}{}
				}
				for range r.Events {
					heard <- struct{}{}
				}
			}
		}(cs[i%*conns])
	}
	for i := int64(0); i < n; i++ {
		<-ready
	}
	var took []float64
	for r := int64(0); r < *limit || r < 1; r++ {
		start := time.Now()
		go func() { _, err := cs[*conns].Put(ctx, key, "x"); die(err) }()
		for i := int64(0); i < n; i++ {
			select {
			case <-heard:
			case <-time.After(time.Minute):
				die(fmt.Errorf("watch events are missing"))
			}
		}
		took = append(took, time.Since(start).Seconds()*1e3)
		time.Sleep(50 * time.Millisecond)
		if len(heard) > 0 {
			die(fmt.Errorf("a watcher got an event twice"))
		}
	}
	sort.Float64s(took)
	fmt.Printf("mode=watch conns=%d watchers=%d rounds=%d median_ms=%.2f worst_ms=%.2f\n", *conns, n, *limit, quantile(took, .5), quantile(took, 1))
}

func gap() {
	cs := connect(len(strings.Split(*hosts, ",")))
	var lock sync.Mutex
	var longest, at time.Duration
	start, writes := time.Now(), 0
	last, end := start, start.Add(time.Duration(*seconds*1e9))
	note := func(t time.Time) {
		if t.Sub(last) > longest {
			longest, at = t.Sub(last), last.Sub(start)
		}
		last = t
	}
	for time.Now().Before(end) {
		for i := range cs {
			go func(i int) {
				c, cancel := context.WithTimeout(ctx, 3*time.Second)
				defer cancel()
				_, err := cs[i].Put(c, fmt.Sprintf("%s/gap%d", root, i), "x")
				lock.Lock()
				defer lock.Unlock()
				if err == nil {
					writes++
					note(time.Now())
				}
			}(i)
		}
		time.Sleep(5 * time.Millisecond)
	}
	lock.Lock()
	defer lock.Unlock()
	note(time.Now())
	fmt.Printf("mode=gap secs=%.1f writes=%d longest_gap_ms=%d at_s=%.2f\n", *seconds, writes, longest.Milliseconds(), at.Seconds())
}

func main() {
	flag.Parse()
	debug.SetGCPercent(400) // the client shares the CPUs with the servers
	run, known := map[string]func(){"set": flood, "get": flood, "mixed": flood, "lease": flood, "fill": flood, "watch": watch, "gap": gap}[*mode]
	if !known {
		die(fmt.Errorf("no such mode"))
	}
	run()
}
