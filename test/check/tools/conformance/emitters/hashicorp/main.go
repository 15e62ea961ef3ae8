// Two servers of hashicorp/raft. Only one votes, so no timeout can change the script: the other catches up by a
// snapshot, restarts with an empty log, and appends entries again. Then the leader restarts.
package main

import (
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// store has the optional interfaces of a log store. Like a write-ahead log, it refuses gaps.
type store struct {
	*raft.InmemStore
	commit atomic.Uint64
}

func (s *store) IsMonotonic() bool               { return true }
func (s *store) GetCommitIndex() (uint64, error) { return s.commit.Load(), nil }

func (s *store) StageCommitIndex(index uint64) error {
	s.commit.Store(index)
	return nil
}

func (s *store) StoreLogs(entries []*raft.Log) error {
	if last, _ := s.LastIndex(); last > 0 && entries[0].Index != last+1 {
		return fmt.Errorf("entry %d does not follow %d", entries[0].Index, last)
	}
	return s.InmemStore.StoreLogs(entries)
}

// DeleteRange gets the range 0 to 0 when a snapshot replaces an empty log. InmemStore's last index would underflow,
// and its next deletion would never end.
func (s *store) DeleteRange(first, last uint64) error {
	if last == 0 {
		return nil
	}
	return s.InmemStore.DeleteRange(first, last)
}

type server struct {
	*raft.Raft
	config    *raft.Config
	store     *store
	snapshots *raft.InmemSnapshotStore
	network   *raft.InmemTransport
	emitter   *Emitter
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func await(what string, holds func() bool) {
	for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			log.Fatal("timed out before ", what)
		}
	}
}

func newServer(address raft.ServerAddress) *server {
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput, config.TrailingLogs = raft.ServerID(address), io.Discard, 2
	s := &server{config: config, store: &store{InmemStore: raft.NewInmemStore()}, snapshots: raft.NewInmemSnapshotStore()}
	_, s.network = raft.NewInmemTransport(address)
	members := []raft.Server{{ID: "a", Address: "a"}, {ID: "b", Address: "b", Suffrage: raft.Nonvoter}}
	must(raft.BootstrapCluster(config, s.store, s.store, s.snapshots, s.network, raft.Configuration{Servers: members}))
	s.start()
	return s
}

func (s *server) start() {
	var err error
	address := s.network.LocalAddr()
	s.emitter, err = NewEmitter(filepath.Join(os.Getenv("CONFORM"), string(address)+".ndjson"), address, s.store, s.store)
	must(err)
	s.Raft, err = raft.NewRaft(s.config, &raft.MockFSM{}, s.emitter, s.emitter, s.snapshots, s.network)
	must(err)
	s.emitter.Started(s.Raft)
}

func (s *server) stop() {
	must(s.Shutdown().Error())
	s.emitter.Started(s.Raft) // its last commitIndex
}

func (s *server) write() {
	await("the election", func() bool { return s.State() == raft.Leader })
	for n := range 10 {
		must(s.Apply([]byte{byte(n)}, 0).Error())
	}
}

func main() {
	leader, follower := newServer("a"), newServer("b")
	catchUp := func() {
		leader.network.Connect("b", follower.network)
		await("the follower caught up", func() bool { return follower.LastIndex() == leader.LastIndex() })
	}
	leader.write()
	must(leader.Snapshot().Error())
	catchUp()
	for _, s := range []*server{follower, leader} {
		s.stop()
		s.start()
		leader.write()
		catchUp()
	}
	leader.stop()
	follower.stop()

	must(follower.emitter.StageCommitIndex(7))
	if index, err := follower.emitter.GetCommitIndex(); index != 7 {
		log.Fatal("the emitter does not forward the commit index: ", err)
	}
}
