// This program shows a finding in hashicorp/raft without the driver: go run ./overtcp
// Five servers with the default configuration talk over TCP on loopback, and are only stopped and started.
// The exit code is 1 if two servers apply different values at one index, and 0 otherwise.
//
// The program sets up four preconditions while one follower is stopped:
//  1. A leader stores more than 64 uncommitted entries (MaxAppendEntries), and stops.
//  2. The next leader commits 11,000 writes, more than the 10,240 that a compaction keeps (TrailingLogs).
//  3. That leader takes a snapshot, which the first leader installs when it returns.
//  4. A leadership transfer makes the first leader lead again.
//
// The follower then returns and applies the uncommitted entries. Its wrong state lasts until it installs a snapshot.
package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func await(condition func() bool) {
	for !condition() {
		time.Sleep(100 * time.Millisecond)
	}
}

// applied has the first value that any server applied at each index.
var applied sync.Map

// diverged is set when a server applies another value than the first one at its index.
var diverged atomic.Bool

// A server is also its own state machine.
type server struct {
	id           raft.ServerID
	address, dir string
	store        *raftboltdb.BoltStore
	network      *raft.NetworkTransport
	node         *raft.Raft
}

func (s *server) Apply(entry *raft.Log) any {
	if known, _ := applied.LoadOrStore(entry.Index, string(entry.Data)); known != string(entry.Data) {
		fmt.Printf("%s applies %q at index %d, where others applied %q\n", s.id, entry.Data, entry.Index, known)
		diverged.Store(true)
	}
	return nil
}
func (s *server) Snapshot() (raft.FSMSnapshot, error) { return s, nil }
func (*server) Restore(io.ReadCloser) error           { return nil }
func (*server) Persist(sink raft.SnapshotSink) error  { return sink.Close() }
func (*server) Release()                              {}

func (s *server) start() {
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput = s.id, io.Discard
	s.network = must(raft.NewTCPTransport(s.address, nil, 3, time.Second, io.Discard))
	s.address = string(s.network.LocalAddr())
	snapshots := must(raft.NewFileSnapshotStore(s.dir, 2, io.Discard))
	s.node = must(raft.NewRaft(config, s, s.store, s.store, snapshots, s.network))
}

func (s *server) stop() { check(s.node.Shutdown().Error()) }

func (s *server) leads() bool { return s.node.Barrier(0).Error() == nil }

func (s *server) write(name string, count int) (last raft.Future) {
	for n := range count {
		last = s.node.Apply(fmt.Append(nil, name, n), 0)
	}
	return last
}

func (s *server) catchUp(leader *server) {
	s.start()
	check(leader.write("later-", 1).Error())
	await(func() bool { return s.node.AppliedIndex() >= leader.node.AppliedIndex() })
}

func leaderOf(servers []*server) *server {
	var at int
	await(func() bool { at = slices.IndexFunc(servers, (*server).leads); return at >= 0 })
	return servers[at]
}

func main() {
	run()
	if diverged.Load() {
		os.Exit(1)
	}
}

func run() {
	root := must(os.MkdirTemp("", "overtcp-"))
	defer os.RemoveAll(root)
	var servers []*server
	var members raft.Configuration
	for n := range 5 {
		s := &server{id: raft.ServerID(fmt.Sprint("s", n+1)), address: "127.0.0.1:0", dir: must(os.MkdirTemp(root, ""))}
		s.store = must(raftboltdb.New(raftboltdb.Options{Path: filepath.Join(s.dir, "raft.db"), NoSync: true}))
		s.start()
		servers = append(servers, s)
		members.Servers = append(members.Servers, raft.Server{ID: s.id, Address: s.network.LocalAddr()})
	}
	check(servers[0].node.BootstrapCluster(members).Error())
	first := leaderOf(servers)
	others := slices.DeleteFunc(servers, func(s *server) bool { return s == first })

	fmt.Println("The leader loses its followers, and stores more uncommitted entries than fit in one message.")
	for _, s := range others {
		await(func() bool { return s.node.LastIndex() == first.node.LastIndex() })
	}
	for _, s := range others {
		s.stop()
	}
	first.write("uncommitted-", 100).Error()
	first.stop()

	fmt.Println("Three other servers commit more entries than TrailingLogs, and their leader takes a snapshot.")
	for _, s := range others[:3] {
		s.start()
	}
	second := leaderOf(others[:3])
	check(second.write("committed-", 11_000).Error())
	check(second.node.Snapshot().Error())

	fmt.Println("The first leader installs the snapshot and leads again. The fifth server returns.")
	first.catchUp(second)
	check(second.node.LeadershipTransferToServer(first.id, first.network.LocalAddr()).Error())
	await(first.leads)
	others[3].catchUp(first)
}
