// Puts load on a cluster: so many clients, each of which writes or reads, waits for the answer, and goes on.
//
//	load etcd|resp|sessions --servers HOST:PORT,... --clients N [--connections N] [--reads PERCENT]
//		[--second same|other --shards N] [--warm DURATION] [--time DURATION] [--count N]
//
// Client n uses connection n modulo their number, and connection n goes to server n modulo theirs. Prints one JSON
// document (see result). All protocols share everything but how clients connect and `put`: keys, values, clock and statistics.
// `load watch` is described in watch.go.
package main

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"hash/fnv"
	"math"
	"math/rand"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// client writes one pair, and returns when the write is acknowledged; or reads a value. It is used by one goroutine.
type client interface {
	put(key string, value []byte) error
	putBoth(keys [2]string, value []byte) error // at one moment
	get(key string) error
}

// protocols connect so many clients to servers, by so many connections at most.
var protocols = map[string]func(servers []string, clients, connections int) ([]client, error){
	"etcd":     etcdClients,
	"resp":     respClients,
	"sessions": sessionClients,
}

// result is of the operations that began after the warm-up and before the time was over; each was waited for.
type result struct {
	Ops     int     `json:"ops"`     // acknowledged
	Seconds float64 `json:"seconds"` // from the end of the warm-up to the last acknowledgement
	P50Ms   float64 `json:"p50Ms"`
	P99Ms   float64 `json:"p99Ms"`
	MaxMs   float64 `json:"maxMs"`
	Errors  int     `json:"errors"`
	Error   string  `json:"error,omitempty"` // one of them, in words
	All     int     `json:"all"`             // acknowledged, the warm-up included
	CpuUs   float64 `json:"cpuUs"`           // what this program itself used for an operation: user and system time
}

// worker is one client's part of the result.
type worker struct {
	latencies []time.Duration
	last      time.Time // the last acknowledgement
	all       int
	errors    int
	err       error
}

// Random values of this size go to these keys, all equally often, and are read from them.
const (
	keys       = 5000
	valueBytes = 256
)

// pause after an error, lest a client that is refused at once asks in a hot loop.
const pause = 10 * time.Millisecond

// limit for one operation.
const limit = 10 * time.Second

func main() {
	if len(os.Args) > 1 && os.Args[1] == "watch" {
		watchMain(os.Args[2:])
		return
	}
	if len(os.Args) > 1 && os.Args[1] == "writers" {
		writersMain()
		return
	}
	if len(os.Args) < 2 || protocols[os.Args[1]] == nil {
		fail(2, "expected etcd, resp, sessions or watch")
	}
	flags := flag.NewFlagSet(os.Args[1], flag.ExitOnError)
	servers := flags.String("servers", "", "HOST:PORT,...")
	clients := flags.Int("clients", 1, "at the same time")
	connections := flags.Int("connections", 0, "that they share (0: each has its own)")
	warm := flags.Duration("warm", time.Second, "before anything counts")
	length := flags.Duration("time", 3*time.Second, "in which operations that begin count")
	count := flags.Int64("count", math.MaxInt64, "of operations after which it ends, if the time isn't over before")
	reads := flags.Int("reads", 0, "of 100 operations")
	second := flags.String("second", "", "write two keys at one moment: of the same shard, or the second one of an other")
	shards := flags.Uint("shards", 1, "that there are, for --second")
	flags.Parse(os.Args[2:])
	if !slices.Contains([]string{"", "same", "other"}, *second) || *shards == 0 || (*second == "other" && *shards == 1) {
		fail(2, "expected --second same, or other with two --shards at least")
	}
	if *connections == 0 {
		*connections = *clients
	}

	connected, err := protocols[os.Args[1]](strings.Split(*servers, ","), *clients, *connections)
	if err != nil {
		fail(1, err.Error())
	}
	from := time.Now().Add(*warm)
	until := from.Add(*length)
	workers := make([]worker, *clients)
	var left atomic.Int64
	left.Store(*count)
	var all sync.WaitGroup
	for n := range workers {
		all.Add(1)
		go func() {
			defer all.Done()
			workers[n].run(connected[n], rand.New(rand.NewSource(int64(n))), *reads, pairs{*second, uint32(*shards)}, &left, from, until)
		}()
	}
	time.Sleep(time.Until(from))
	before := cpu()
	all.Wait()
	json.NewEncoder(os.Stdout).Encode(summary(workers, from, cpu()-before))
}

func (w *worker) run(c client, random *rand.Rand, reads int, pairs pairs, left *atomic.Int64, from, until time.Time) {
	value := make([]byte, valueBytes)
	for left.Add(-1) >= 0 {
		key := anyKey(random)
		isRead := random.Intn(100) < reads
		if !isRead {
			random.Read(value)
		}
		second := pairs.partner(key, random)
		start := time.Now()
		if !start.Before(until) {
			return
		}
		var err error
		if isRead {
			err = c.get(key)
		} else if pairs.second != "" {
			err = c.putBoth([2]string{key, second}, value)
		} else {
			err = c.put(key, value)
		}
		end := time.Now()
		if err != nil {
			w.errors++
			w.err = err
			time.Sleep(pause)
			continue
		}
		w.record(start, end, from)
	}
}

// record notes an acknowledged operation, which counts unless it began before `from`.
func (w *worker) record(start, end, from time.Time) {
	w.all++
	if !start.Before(from) {
		w.latencies = append(w.latencies, end.Sub(start))
		w.last = end
	}
}

func anyKey(random *rand.Rand) string { return fmt.Sprintf("key-%05d", random.Intn(keys)) }

// pairs are keys that are written together: the second one is of the same shard as the first or of an other, of so many.
type pairs struct {
	second string
	shards uint32
}

// partner is the second key beside this one; "" if each is written alone.
func (p pairs) partner(key string, random *rand.Rand) string {
	for p.second != "" {
		other := anyKey(random)
		if other != key && (p.shardOf(other) == p.shardOf(key)) == (p.second == "same") {
			return other
		}
	}
	return ""
}

// shardOf is that of src/shards/shardOf.ts.
func (p pairs) shardOf(key string) uint32 {
	hash := fnv.New32a()
	hash.Write([]byte(key))
	return hash.Sum32() % p.shards
}

func summary(workers []worker, from time.Time, used time.Duration) result {
	var r result
	var latencies []time.Duration
	last := from
	for _, w := range workers {
		latencies = append(latencies, w.latencies...)
		r.All += w.all
		r.Errors += w.errors
		if w.err != nil {
			r.Error = w.err.Error()
		}
		if w.last.After(last) {
			last = w.last
		}
	}
	r.Ops = len(latencies)
	if r.Ops == 0 {
		return r
	}
	slices.SortFunc(latencies, cmp.Compare[time.Duration])
	r.Seconds = last.Sub(from).Seconds()
	r.P50Ms, r.P99Ms, r.MaxMs = percentile(latencies, 50), percentile(latencies, 99), percentile(latencies, 100)
	r.CpuUs = float64(used.Microseconds()) / float64(r.Ops)
	return r
}

// percentile of sorted durations, in milliseconds.
func percentile(sorted []time.Duration, percent int) float64 {
	return ms(sorted[(len(sorted)*percent+99)/100-1])
}

func ms(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// cpu that this process has used so far.
func cpu() time.Duration {
	var u syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func fail(code int, problem string) {
	fmt.Fprintln(os.Stderr, "load:", problem)
	os.Exit(code)
}
