package main

// Writes while watchers follow the keys.
//
//	load watch etcd|sessions --server HOST:PORT --clients N [--watchers N --at HOST:PORT,...] [--own] [--lone]
//		[--time DURATION] [--patience DURATION]
//
// The clients share one connection to --server. Watcher n has a connection of its own, to server n of --at modulo their
// number. Each key has one writer, and a value starts with its version: the number of writes to that key so far.
// Prints a line when all are connected, and a JSON document (see watchResult) at the end.

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// watch returns once no later write can be missed. From then on, one goroutine passes the events to the watcher, and
// calls `ended` if the watch ends.
type watch func(server, prefix string, w *watcher, ended func(error)) error

var watches = map[string]watch{"etcd": etcdWatch, "sessions": respWatch}

const (
	watchedKeys = 1000
	keyDigits   = 4
	// versionDigits start each value.
	versionDigits = 8
	// timedEvery: of watchers that share a prefix, one in so many records the times of its events.
	timedEvery = 50
	// lonePause follows the event of a lone write, so that the next write finds an idle cluster.
	lonePause = 5 * time.Millisecond
)

// watchResult adds what the watchers saw. A write has reached a watcher with the first event that has its version or a
// later one, so a write that was merged into a later one counts with its whole delay.
type watchResult struct {
	result
	AckP50Ms   float64 `json:"ackP50Ms"` // from a write's acknowledgement until it has reached a watcher; may be negative
	AckP99Ms   float64 `json:"ackP99Ms"`
	StartP50Ms float64 `json:"startP50Ms"` // the same from the write's start
	StartP99Ms float64 `json:"startP99Ms"`
	CatchUpMs  float64 `json:"catchUpMs"` // from the last acknowledgement until every watcher has every final value
	Delivered  float64 `json:"delivered"` // events, as a share of one for each write and each of its watchers
}

type change struct {
	key     int
	version int32
}

type event struct {
	version int32
	at      time.Time
}

// watcher follows the keys from `first` on, one for each element of `versions`.
type watcher struct {
	first    int
	versions []atomic.Int32
	received []change
	lock     sync.Mutex // for the fields below
	events   int
	last     time.Duration // the time of the latest event, since `began`
	timed    [][]event     // for each key; nil if this watcher records no times
}

var began = time.Now()

func watchMain(args []string) {
	if len(args) == 0 || watches[args[0]] == nil {
		fail(2, "expected watch etcd or watch sessions")
	}
	flags := flag.NewFlagSet("watch", flag.ExitOnError)
	server := flags.String("server", "", "HOST:PORT that takes the writes")
	clients := flags.Int("clients", 1, "that write at the same time")
	count := flags.Int("watchers", 0, "each with a connection")
	at := flags.String("at", "", "HOST:PORT,... that serve the watchers")
	own := flags.Bool("own", false, "each watcher follows the prefix of one key, and not that of all keys")
	lone := flags.Bool("lone", false, "a write waits until the one before has reached its watchers")
	length := flags.Duration("time", 2*time.Second, "in which writes begin")
	patience := flags.Duration("patience", time.Minute, "in which the watchers must catch up")
	flags.Parse(args[1:])
	if *clients < 1 || *clients > watchedKeys || *count < 0 || (*own && *count > watchedKeys) {
		fail(2, fmt.Sprintf("expected 1 to %d clients, and with --own at most as many watchers", watchedKeys))
	}

	// Each run has a prefix of its own, so every watch begins with no keys.
	prefix := fmt.Sprintf("%x/", began.UnixMicro())
	load := writers{args[0], *server, prefix, *clients, *length}
	servers := strings.Split(*at, ",")
	watchers := make([]*watcher, *count)
	inParallel(*count, 50, func(n int) {
		w, watched := newWatcher(0, watchedKeys, n%timedEvery == 0), prefix
		if *own {
			w, watched = newWatcher(n, 1, true), load.key(n)
		}
		watchers[n] = w
		ended := func(err error) { fail(1, fmt.Sprintf("the watch of %s has ended: %v", watched, err)) }
		if err := watches[args[0]](servers[n%len(servers)], watched, w, ended); err != nil {
			ended(err)
		}
	})
	fmt.Println("ready")
	before := cpu()
	var done written
	if *lone {
		done = load.run(func(writes [][]write, key int) {
			awaitWatchers(watchers, writes, key, key+1, *patience)
			time.Sleep(lonePause)
		})
		done.Result.CpuUs = 0 // counted below
	} else {
		done = load.runApart()
	}
	awaitWatchers(watchers, done.Writes, 0, watchedKeys, *patience)
	done.Result.CpuUs += float64((cpu() - before).Microseconds()) / float64(done.Result.Ops)
	json.NewEncoder(os.Stdout).Encode(watchSummary(done, watchers))
}

// inParallel does the work for 0 to count-1, in so many goroutines.
func inParallel(count, width int, work func(n int)) {
	var all sync.WaitGroup
	for first := range width {
		all.Add(1)
		go func() {
			defer all.Done()
			for n := first; n < count; n += width {
				work(n)
			}
		}()
	}
	all.Wait()
}

func newWatcher(first, keys int, isTimed bool) *watcher {
	w := &watcher{first: first, versions: make([]atomic.Int32, keys)}
	if isTimed {
		w.timed = make([][]event, keys)
	}
	return w
}

// receive takes an event, which counts from the next call of `show`.
func (w *watcher) receive(key, value []byte) {
	n := number(key[max(0, len(key)-keyDigits):]) - w.first
	if n < 0 || n >= len(w.versions) || len(value) != valueBytes {
		fail(1, fmt.Sprintf("a watcher got %d bytes for %s, which nobody has written", len(value), key))
	}
	w.received = append(w.received, change{n, int32(number(value[:versionDigits]))})
}

// show makes the received events visible, as a library does for its user.
func (w *watcher) show() {
	now := time.Since(began)
	w.lock.Lock()
	defer w.lock.Unlock()
	for _, c := range w.received {
		if before := w.versions[c.key].Swap(c.version); c.version <= before {
			fail(1, fmt.Sprintf("a watcher got version %d of key %d after version %d", c.version, w.first+c.key, before))
		}
		if w.timed != nil {
			w.timed[c.key] = append(w.timed[c.key], event{c.version, began.Add(now)})
		}
		w.events++
		w.last = now
	}
	w.received = w.received[:0]
}

// number is -1 unless all bytes are digits.
func number(digits []byte) (n int) {
	for _, digit := range digits {
		if digit < '0' || digit > '9' {
			return -1
		}
		n = 10*n + int(digit-'0')
	}
	return n
}

// awaitWatchers returns when each watcher has the latest version of each of its keys in this range.
func awaitWatchers(watchers []*watcher, writes [][]write, from, to int, patience time.Duration) {
	deadline := time.Now().Add(patience)
	for index, w := range watchers {
		for key := max(from, w.first); key < min(to, w.first+len(w.versions)); key++ {
			for version := &w.versions[key-w.first]; int(version.Load()) != len(writes[key]); time.Sleep(time.Millisecond) {
				if time.Now().After(deadline) {
					fail(1, fmt.Sprintf("after %v, watcher %d has version %d of key %d, and not %d",
						patience, index, version.Load(), key, len(writes[key])))
				}
			}
		}
	}
}

func watchSummary(done written, watchers []*watcher) watchResult {
	r, writes := watchResult{result: done.Result}, done.Writes
	var sinceAck, sinceStart []time.Duration
	var events, expected int
	var last time.Duration
	for _, w := range watchers {
		w.lock.Lock()
		events += w.events
		last = max(last, w.last)
		for n := range w.versions {
			expected += len(writes[w.first+n])
		}
		for n, seen := range w.timed {
			for earlier, one := range writes[w.first+n] {
				for int(seen[0].version) <= earlier {
					seen = seen[1:]
				}
				sinceAck = append(sinceAck, seen[0].at.Sub(one.Acknowledged))
				sinceStart = append(sinceStart, seen[0].at.Sub(one.Start))
			}
		}
		w.lock.Unlock()
	}
	if len(sinceAck) == 0 {
		return r
	}
	slices.Sort(sinceAck)
	slices.Sort(sinceStart)
	r.AckP50Ms, r.AckP99Ms = percentile(sinceAck, 50), percentile(sinceAck, 99)
	r.StartP50Ms, r.StartP99Ms = percentile(sinceStart, 50), percentile(sinceStart, 99)
	r.CatchUpMs = max(0, ms(last-done.From.Sub(began))-1000*r.Seconds)
	r.Delivered = float64(events) / float64(expected)
	return r
}
