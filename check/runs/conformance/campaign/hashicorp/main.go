// A cluster of hashicorp/raft in one process, in real time: clients write while servers are cut off, restart, leave and join. Each
// server writes the file ADDRESS.ndjson, through the emitter of docs/how-to/check-your-raft.md.
package main

import (
	"flag"
	"io"
	"log"
	"math/rand"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"
)

// Machine is a state machine that remembers nothing.
type Machine struct{}

func (Machine) Apply(*raft.Log) any                 { return nil }
func (Machine) Snapshot() (raft.FSMSnapshot, error) { return Machine{}, nil }
func (Machine) Restore(r io.ReadCloser) error       { return r.Close() }
func (Machine) Persist(s raft.SnapshotSink) error   { return s.Close() }
func (Machine) Release()                            {}

type store interface {
	raft.LogStore
	raft.StableStore
}

type server struct {
	address   raft.ServerAddress
	store     store
	snapshots *raft.InmemSnapshotStore
	network   *raft.InmemTransport
	emitter   *Emitter
	raft      *raft.Raft
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func config(s *server) *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID, c.LogOutput = raft.ServerID(s.address), io.Discard
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout, c.CommitTimeout =
		80*time.Millisecond, 80*time.Millisecond, 40*time.Millisecond, 5*time.Millisecond
	c.SnapshotThreshold, c.SnapshotInterval, c.TrailingLogs = 100, 100*time.Millisecond, 10
	return c
}

type cluster []*server

func (c cluster) connect(s *server, on bool) {
	for _, other := range c {
		if other == s || other.network == nil {
			continue
		}
		if on {
			s.network.Connect(other.address, other.network)
			other.network.Connect(s.address, s.network)
		} else {
			s.network.Disconnect(other.address)
			other.network.Disconnect(s.address)
		}
	}
}

func (c cluster) start(s *server, folder string) {
	emitter, err := NewEmitter(filepath.Join(folder, string(s.address)+".ndjson"), s.address, s.store, s.store)
	must(err)
	_, s.network = raft.NewInmemTransport(s.address)
	c.connect(s, true)
	s.emitter = emitter
	s.raft, err = raft.NewRaft(config(s), Machine{}, emitter, emitter, s.snapshots, s.network)
	must(err)
	emitter.Started(s.raft)
}

func main() {
	duration := flag.Duration("for", 3*time.Second, "")
	folder := flag.String("out", ".", "of the files")
	monotonic := flag.Bool("monotonic", false, "the log stores refuse gaps, and a follower first catches up by a snapshot")
	flag.Parse()
	var c cluster
	var members []raft.Server
	for _, address := range []raft.ServerAddress{"a", "b", "c"} {
		c = append(c, &server{address: address, store: raft.NewInmemStore(), snapshots: raft.NewInmemSnapshotStore()})
		members = append(members, raft.Server{ID: raft.ServerID(address), Address: address})
	}
	for _, s := range c {
		if *monotonic {
			s.store = &monotonicStore{InmemStore: raft.NewInmemStore()}
		}
		_, network := raft.NewInmemTransport(s.address)
		must(raft.BootstrapCluster(config(s), s.store, s.store, s.snapshots, network, raft.Configuration{Servers: members}))
		c.start(s, *folder)
	}
	if *monotonic {
		c.catchUp(*folder)
	}
	var cutOff *server
	for end := time.Now().Add(*duration); time.Now().Before(end); time.Sleep(2 * time.Millisecond) {
		s := c[rand.Intn(len(c))]
		s.raft.Apply([]byte(time.Now().String()), 0)
		switch rand.Intn(200) {
		case 0:
			if cutOff == nil {
				cutOff = s
				c.connect(s, false)
			} else {
				c.connect(cutOff, true)
				cutOff = nil
			}
		case 1:
			must(s.raft.Shutdown().Error())
			c.start(s, *folder)
		case 2:
			s.raft.RemoveServer(raft.ServerID(c[rand.Intn(len(c))].address), 0, 0)
		case 3, 4:
			for _, other := range c {
				s.raft.AddVoter(raft.ServerID(other.address), other.address, 0, 0)
			}
		}
	}
	for _, s := range c {
		must(s.raft.Shutdown().Error())
		s.emitter.Started(s.raft) // its last commitIndex
	}
}
