// An adapter for hashicorp/raft with its production stores: go build -o adapter . && lockstep drive -- ./adapter
//
// The adapter uses BoltDB and file snapshots, without pipelining, and lowers TrailingLogs so that short runs send
// snapshots. The library has threads, so runs vary, and a shrunk run may not replay.
//
// The search for Stuck in docs/check/findings.md succeeded for nine of the seeds 1 to 10: seven loops of snapshots,
// and two of refused AppendEntries. Shrinking takes minutes, and may turn the first loop into the second. With
// default flags, those seeds gave Fig2.AE3 six times, and each loop twice.
//
// A copy of the library that discards a conflicting log recovered in all 50 runs of the first search, and lacked the
// loss that the scenario stale-prefix sometimes shows. The two AppendEntries loops of the default search remained
// until appendEntries also compared the previous entry with the snapshot: it accepts a compacted one only if it is
// the last.
package main

import (
	"io"
	"lockstep"
	"math/rand"
	"path/filepath"
	"strconv"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

const timeoutMs = 500

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func number[Text ~string | ~[]byte](text Text) int { return must(strconv.Atoi(string(text))) }

// machine is a state machine that only reports its entries.
type machine struct{ life *lockstep.Life }

func (m machine) Apply(entry *raft.Log) any {
	m.life.Applied(int(entry.Index), number(entry.Data))
	return nil
}
func (m machine) Snapshot() (raft.FSMSnapshot, error) { return m, nil }
func (machine) Restore(io.ReadCloser) error           { return nil }
func (machine) Persist(sink raft.SnapshotSink) error  { return sink.Close() }
func (machine) Release()                              {}

// configure draws the library's settings from the seed, so that a campaign covers their combinations.
func configure(life *lockstep.Life) *raft.Config {
	random, config := rand.New(rand.NewSource(life.Seed)), raft.DefaultConfig()
	config.LocalID, config.LogOutput, config.LogLevel = raft.ServerID(strconv.Itoa(life.ID)), io.Discard, "off"
	const timeout = timeoutMs * time.Millisecond
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = timeout, timeout, timeout
	config.PreVoteDisabled = random.Intn(2) == 0
	config.MaxAppendEntries = []int{1, 64}[random.Intn(2)]
	config.TrailingLogs = []uint64{0, 2, 6}[random.Intn(3)] // with the default of 10,240, no run would send a snapshot
	return config
}

func start(life *lockstep.Life) lockstep.Server {
	config, network := configure(life), transport{life, make(chan raft.RPC)}
	snapshots := must(raft.NewFileSnapshotStore(life.Dir, 2, io.Discard))
	// A crashed server keeps its lock on the database, so the restarted server takes over the open store.
	store, restarted := life.Disk["store"].(*raftboltdb.BoltStore)
	if !restarted {
		store = must(raftboltdb.New(raftboltdb.Options{Path: filepath.Join(life.Dir, "raft.db"), NoSync: true}))
		life.Disk["store"] = store
		var members raft.Configuration
		for n := range life.Servers {
			id := strconv.Itoa(n + 1)
			members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
		}
		check(raft.BootstrapCluster(config, store, store, snapshots, network, members))
	}
	logs := must(raft.NewLogCache(512, store))
	node := must(raft.NewRaft(config, machine{life}, logs, store, snapshots, network))
	var snapshot [2]int
	return lockstep.Server{
		State:    func() lockstep.State { return stateOf(node, logs, store, &snapshot) },
		Handle:   network.handle,
		Describe: describe,
		Compact:  func() { node.Snapshot().Error() },
		Transfer: func(to int) {
			id := strconv.Itoa(to)
			node.LeadershipTransferToServer(raft.ServerID(id), raft.ServerAddress(id)).Error()
		},
		Propose: func(value int) {
			if node.Apply([]byte(strconv.Itoa(value)), 0).Error() == nil {
				life.Acked(value)
			}
		},
	}
}

func stateOf(node *raft.Raft, logs raft.LogStore, store raft.StableStore, newest *[2]int) lockstep.State {
	stats := node.Stats()
	// The library also installs a snapshot that is older than its own. The log then still follows the newest one.
	if index := number(stats["last_snapshot_index"]); index > newest[0] {
		*newest = [2]int{index, number(stats["last_snapshot_term"])}
	}
	state := lockstep.State{
		Term: int(node.CurrentTerm()), Leader: node.State() == raft.Leader, Commit: int(node.CommitIndex()),
		Snapshot: *newest,
	}
	if term, _ := store.GetUint64([]byte("LastVoteTerm")); term == node.CurrentTerm() {
		state.Vote = number(must(store.Get([]byte("LastVoteCand"))))
	}
	for index := state.Snapshot[0] + 1; index <= number(stats["last_log_index"]); index++ {
		var entry raft.Log
		check(logs.GetLog(uint64(index), &entry))
		var value any
		if entry.Type == raft.LogCommand {
			value = number(entry.Data)
		}
		state.Log = append(state.Log, lockstep.Entry{Term: int(entry.Term), Value: value})
	}
	return state
}

func main() {
	// A follower checks for its leader every 1 to 2 timeouts, so it may notice the silence only after 3.
	lockstep.Serve(lockstep.Traits{
		ElectionTimeoutMs: 3 * timeoutMs, HeartbeatMs: timeoutMs / 5, StickyMs: 3 * timeoutMs,
		Transport: "calls", Restart: true, Compact: true, Transfer: true,
	}, start)
}
