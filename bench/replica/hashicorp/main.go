// A map of counters on hashicorp/raft with BoltDB, and its submitters. ../counter.ts is the same program on
// lockstep/replica.
//
//	counter ID DATA CONTROL ID=PEERS...
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
)

// Each command increments one of this many counters, chosen at random.
const keys = 10_000

type counter struct {
	lock   sync.Mutex
	counts map[string]uint64
}

func (c *counter) Apply(entry *raft.Log) any {
	c.lock.Lock()
	defer c.lock.Unlock()
	key := string(entry.Data)
	c.counts[key]++
	return c.counts[key]
}

func (c *counter) total() (sum uint64) {
	c.lock.Lock()
	defer c.lock.Unlock()
	for _, count := range c.counts {
		sum += count
	}
	return sum
}

func (c *counter) Snapshot() (raft.FSMSnapshot, error) {
	c.lock.Lock()
	defer c.lock.Unlock()
	return snapshot(maps.Clone(c.counts)), nil
}

func (c *counter) Restore(from io.ReadCloser) error {
	defer from.Close()
	c.lock.Lock()
	defer c.lock.Unlock()
	clear(c.counts)
	return json.NewDecoder(from).Decode(&c.counts)
}

type snapshot map[string]uint64

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(s); err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}

func (snapshot) Release() {}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// start uses the default configuration, with three options that speed up writes and keep every entry durable:
// BatchApplyCh, a log cache, and NoFreelistSync.
func start(id, data string, peers []string, machine raft.FSM) *raft.Raft {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(id)
	config.LogLevel = "WARN"
	config.BatchApplyCh = true

	var members raft.Configuration
	var own string
	for _, peer := range peers {
		name, address, _ := strings.Cut(peer, "=")
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(address)})
		if name == id {
			own = address
		}
	}
	store := must(raftboltdb.New(raftboltdb.Options{
		Path:        filepath.Join(data, "raft.db"),
		BoltOptions: &bbolt.Options{NoFreelistSync: true},
	}))
	snapshots := must(raft.NewFileSnapshotStore(data, 1, os.Stderr))
	transport := must(raft.NewTCPTransport(own, nil, 3, 10*time.Second, os.Stderr))
	node := must(raft.NewRaft(config, machine, must(raft.NewLogCache(512, store)), store, snapshots, transport))
	if err := node.BootstrapCluster(members).Error(); err != nil {
		log.Fatal(err)
	}
	return node
}

// submit returns the latency of each command in milliseconds. Each submitter has one command in flight.
func submit(node *raft.Raft, submitters int, duration time.Duration) []float64 {
	end := time.Now().Add(duration)
	latencies := make([][]float64, submitters)
	var running sync.WaitGroup
	for n := range submitters {
		running.Go(func() {
			for began := time.Now(); began.Before(end); began = time.Now() {
				if err := node.Apply([]byte("key-"+strconv.Itoa(rand.IntN(keys))), 0).Error(); err != nil {
					log.Fatal(err)
				}
				latencies[n] = append(latencies[n], time.Since(began).Seconds()*1000)
			}
		})
	}
	running.Wait()
	return slices.Concat(latencies...)
}

func bit(condition bool) int {
	if condition {
		return 1
	}
	return 0
}

func main() {
	if len(os.Args) < 5 {
		log.Fatal("usage: counter ID DATA CONTROL ID=PEERS...")
	}
	machine := &counter{counts: map[string]uint64{}}
	node := start(os.Args[1], os.Args[2], os.Args[4:], machine)

	http.HandleFunc("/metrics", func(w http.ResponseWriter, _ *http.Request) {
		_, leader := node.LeaderWithID()
		fmt.Fprintf(w, "leads %d\nled %d\ntotal %d\n",
			bit(node.State() == raft.Leader), bit(leader != ""), machine.total())
	})
	http.HandleFunc("/submit", func(w http.ResponseWriter, r *http.Request) {
		submitters, ms := must(strconv.Atoi(r.FormValue("submitters"))), must(strconv.Atoi(r.FormValue("ms")))
		began := time.Now()
		latencies := submit(node, submitters, time.Duration(ms)*time.Millisecond)
		seconds := time.Since(began).Seconds()
		slices.Sort(latencies)
		count := len(latencies)
		json.NewEncoder(w).Encode(map[string]any{
			"commands": count, "seconds": seconds, "p50": latencies[count/2], "p99": latencies[count*99/100],
		})
	})
	log.Fatal(http.ListenAndServe(os.Args[3], nil))
}
