// A cluster of etcd's raft 3.6 or 3.7. In each round one server restarts and another is elected. Server 3 is cut off at
// first, and catches up by a snapshot.
package main

import (
	"encoding/json"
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

// saveJSON decodes the argument of save, which is a value in raft 3.6 and a pointer in 3.7.
func saveJSON[T any](save func(T) error, text string) {
	var message T
	must(json.Unmarshal([]byte(text), &message))
	must(save(message))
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
				if to := raftpbField[uint64](m, "To"); to != cutOff {
					servers[to-1].node.Step(m)
				}
			}
		}
	}
}

func main() {
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	out, err := os.Create(filepath.Join(os.Getenv("CONFORM"), "run.ndjson"))
	must(err)
	members := raftpb.ConfState{Voters: []uint64{1, 2, 3}}
	var servers []*server
	for n := range members.Voters {
		s := &server{disk: raft.NewMemoryStorage()}
		saveJSON(s.disk.ApplySnapshot, `{"metadata": {"index": 1, "term": 1, "conf_state": {"voters": [1, 2, 3]}}}`)
		saveJSON(s.disk.SetHardState, `{"term": 1, "commit": 1}`)
		s.start(out, n+1)
		servers = append(servers, s)
	}
	for round := range 10 {
		cutOff := uint64(0)
		if round < 5 {
			cutOff = 3
		}
		leader, former := servers[round%2], 1-round%2
		servers[former].start(out, former+1)
		must(leader.node.Campaign())
		settle(servers, cutOff)
		must(leader.node.Propose([]byte{byte(round)}))
		settle(servers, cutOff)
		commit := leader.node.Status().Applied
		_, err := leader.disk.CreateSnapshot(commit, &members, nil)
		must(err)
		must(leader.disk.Compact(commit))
	}
}
