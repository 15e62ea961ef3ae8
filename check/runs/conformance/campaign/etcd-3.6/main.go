// A cluster of etcd's raft 3.6, whose messages are values and have no getters. In each round one server restarts and
// another is elected. Server 3 is cut off at first, and catches up by a snapshot.
package main

import (
	"flag"
	"io"
	"log"
	"os"
	"path/filepath"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

type server struct {
	disk    *raft.MemoryStorage
	node    *raft.RawNode
	emitter *Emitter
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func (s *server) start(out io.Writer, id int) {
	s.emitter = NewEmitter(out, uint64(id), s.disk, s.node != nil)
	node, err := raft.NewRawNode(&raft.Config{
		ID: uint64(id), Storage: s.disk, ElectionTick: 10, HeartbeatTick: 1, MaxSizePerMsg: 1024, MaxInflightMsgs: 4,
	})
	must(err)
	s.node = node
}

// settle delivers messages until none is left.
func settle(servers []*server, cutOff uint64) {
	for busy := true; busy; {
		busy = false
		for _, s := range servers {
			if !s.node.HasReady() {
				continue
			}
			busy = true
			rd := s.node.Ready()
			if !raft.IsEmptySnap(rd.Snapshot) {
				must(s.disk.ApplySnapshot(rd.Snapshot))
			}
			must(s.disk.Append(rd.Entries))
			if !raft.IsEmptyHardState(rd.HardState) {
				must(s.disk.SetHardState(rd.HardState))
			}
			s.emitter.Saved(rd)
			s.node.Advance(rd)
			for _, m := range rd.Messages {
				if m.To != cutOff {
					servers[m.To-1].node.Step(m)
				}
			}
		}
	}
}

func main() {
	rounds := flag.Int("rounds", 10, "")
	folder := flag.String("out", ".", "directory of the file")
	flag.Parse()
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	out, err := os.Create(filepath.Join(*folder, "run.ndjson"))
	must(err)
	members := raftpb.ConfState{Voters: []uint64{1, 2, 3}}
	var servers []*server
	for n := range members.Voters {
		s := &server{disk: raft.NewMemoryStorage()}
		first := raftpb.SnapshotMetadata{Index: 1, Term: 1, ConfState: members}
		must(s.disk.ApplySnapshot(raftpb.Snapshot{Metadata: first}))
		must(s.disk.SetHardState(raftpb.HardState{Term: 1, Commit: 1}))
		s.start(out, n+1)
		servers = append(servers, s)
	}
	for round := range *rounds {
		cutOff := uint64(0)
		if round < *rounds/2 {
			cutOff = 3
		}
		leader, former := servers[round%2], 1-round%2
		servers[former].start(out, former+1)
		must(leader.node.Campaign())
		settle(servers, cutOff)
		must(leader.node.Propose([]byte{byte(round)}))
		settle(servers, cutOff)
		commit := leader.node.Status().Commit
		_, err := leader.disk.CreateSnapshot(commit, &members, nil)
		must(err)
		must(leader.disk.Compact(commit))
	}
}
