// Clusters of etcd's raft in one process, each on a bad network of its own: the seed says how many servers there are, which
// settings they have, and what befalls them. Each run writes the file SEED.ndjson, through the emitter of docs/how-to/check-your-raft.md.
package main

import (
	"bufio"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand"
	"os"
	"path/filepath"
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

type server struct {
	id      uint64
	disk    *raft.MemoryStorage
	raft    *raft.RawNode
	emitter *Emitter
	applied uint64
}

type cluster struct {
	*rand.Rand
	out      io.Writer
	servers  []*server
	messages []*raftpb.Message
	cutOff   uint64 // 0: nobody
	values   int
	entries  map[uint64]string // by index: what was applied there first
	split    bool              // somebody has applied something else

	// Settings of the run.
	lazy      float64 // how often a server takes more events before it saves and sends
	preVote   bool
	batch     uint64 // bytes in a message; 0: one entry
	changes   bool   // of the members
	snapshots bool
}

var forget = flag.String("forget", "", "what the program that uses the library doesn't save: votes, state, entries")

func (c *cluster) start(s *server, restart bool) {
	s.emitter = NewEmitter(c.out, s.id, s.disk, restart)
	snapshot, _ := s.disk.Snapshot()
	s.applied = snapshot.GetMetadata().GetIndex()
	node, err := raft.NewRawNode(&raft.Config{
		ID: s.id, Storage: s.disk, Applied: s.applied, ElectionTick: 1 << 30, HeartbeatTick: 1, PreVote: c.preVote,
		MaxSizePerMsg: c.batch, MaxCommittedSizePerReady: 1 << 20, MaxInflightMsgs: 4,
	})
	if err != nil {
		log.Fatal(err)
	}
	s.raft = node
}

// perform saves, tells, sends and applies, in this order.
func (c *cluster) perform(s *server) {
	for s.raft.HasReady() {
		rd := s.raft.Ready()
		if !raft.IsEmptySnap(rd.Snapshot) {
			s.disk.ApplySnapshot(rd.Snapshot)
			s.applied = rd.Snapshot.GetMetadata().GetIndex()
		}
		if *forget != "entries" || c.Intn(10) > 0 {
			s.disk.Append(rd.Entries)
		}
		if state := rd.HardState; !raft.IsEmptyHardState(state) && *forget != "state" {
			if *forget == "votes" {
				state = &raftpb.HardState{Term: state.Term, Commit: state.Commit}
			}
			s.disk.SetHardState(state)
		}
		if c.Intn(400) == 0 { // a crash
			c.start(s, true)
			return
		}
		s.emitter.Saved(rd)
		c.messages = append(c.messages, rd.Messages...)
		for _, entry := range rd.CommittedEntries {
			c.apply(s, entry)
		}
		s.raft.Advance(rd)
	}
}

func (c *cluster) apply(s *server, entry *raftpb.Entry) {
	switch entry.GetType() {
	case raftpb.EntryConfChange:
		var change raftpb.ConfChange
		if err := proto.Unmarshal(entry.GetData(), &change); err != nil {
			log.Fatal(err)
		}
		s.emitter.Changed(s.raft.ApplyConfChange(&change))
	case raftpb.EntryConfChangeV2:
		var change raftpb.ConfChangeV2
		if err := proto.Unmarshal(entry.GetData(), &change); err != nil {
			log.Fatal(err)
		}
		s.emitter.Changed(s.raft.ApplyConfChange(&change))
	}
	s.applied = entry.GetIndex()
	text := fmt.Sprint(entry.GetTerm(), string(entry.GetData()))
	if known, ok := c.entries[s.applied]; !ok {
		c.entries[s.applied] = text
	} else if known != text {
		c.split = true
	}
}

// change proposes other members: one server more or less or, by joint consensus, any three.
func (c *cluster) change(s *server) {
	voters := s.raft.Status().Config.Voters[0].Slice()
	id := uint64(c.Intn(len(c.servers)) + 1)
	add, remove := raftpb.ConfChangeAddNode, raftpb.ConfChangeRemoveNode
	if c.Intn(3) > 0 {
		kind := add
		if slices.Contains(voters, id) {
			if kind = remove; len(voters) < 3 {
				return
			}
		}
		s.raft.ProposeConfChange(&raftpb.ConfChange{Type: kind.Enum(), NodeId: &id})
		return
	}
	var changes []*raftpb.ConfChangeSingle
	wanted := c.Perm(len(c.servers))[:3]
	for n := range c.servers {
		kind, id := remove, uint64(n+1)
		if slices.Contains(wanted, n) {
			kind = add
		}
		if slices.Contains(voters, id) != (kind == add) {
			changes = append(changes, &raftpb.ConfChangeSingle{Type: kind.Enum(), NodeId: &id})
		}
	}
	if len(changes) > 0 {
		s.raft.ProposeConfChange(&raftpb.ConfChangeV2{Changes: changes})
	}
}

func (c *cluster) event() {
	s := c.servers[c.Intn(len(c.servers))]
	switch chance := c.Intn(1000); {
	case chance < 12:
		s.raft.Campaign()
	case chance < 24:
		if c.changes {
			c.change(s)
		}
	case chance < 90:
		s.raft.Tick() // of a leader: heartbeats
	case chance < 180:
		c.values++
		s.raft.Propose(fmt.Appendf(nil, "v%d", c.values))
	case chance < 187:
		c.start(s, true)
	case chance < 197:
		if first, _ := s.disk.FirstIndex(); c.snapshots && s.applied > first {
			members := s.raft.Status().Config.Voters
			state := &raftpb.ConfState{Voters: members[0].Slice(), VotersOutgoing: members[1].Slice()}
			if _, err := s.disk.CreateSnapshot(s.applied, state, nil); err == nil {
				s.disk.Compact(s.applied - uint64(c.Intn(2)))
			}
		}
	case chance < 205:
		c.cutOff = uint64(c.Intn(len(c.servers) + 1))
	case len(c.messages) == 0:
		return
	default:
		n := c.Intn(min(len(c.messages), 6)) // out of order
		m := c.messages[n]
		fate := c.Intn(100)
		if fate >= 5 { // else it comes again
			c.messages = slices.Delete(c.messages, n, n+1)
		}
		sender := c.servers[m.GetFrom()-1]
		isLost := fate >= 93 || m.GetTo() == c.cutOff || m.GetFrom() == c.cutOff
		if m.GetType() == raftpb.MsgSnap {
			status := raft.SnapshotFinish
			if isLost {
				status = raft.SnapshotFailure
			}
			sender.raft.ReportSnapshot(m.GetTo(), status)
		}
		if isLost {
			return
		}
		s = c.servers[m.GetTo()-1]
		s.raft.Step(proto.Clone(m).(*raftpb.Message))
	}
	if c.Float64() >= c.lazy {
		c.perform(s)
	}
}

// run says what became of it: whether servers have applied different entries, and where etcd's own assertions ended it.
func run(seed int64, events int, file string) (split bool, panicked any) {
	f, err := os.Create(file)
	if err != nil {
		log.Fatal(err)
	}
	defer f.Close()
	out := bufio.NewWriter(f)
	defer out.Flush()
	r := rand.New(rand.NewSource(seed))
	c := &cluster{
		Rand: r, out: out, entries: map[uint64]string{},
		lazy: []float64{0, 0, 0.3, 0.7}[r.Intn(4)], preVote: r.Intn(4) == 0, batch: []uint64{64, 64, 0}[r.Intn(3)],
		changes: r.Intn(4) == 0, snapshots: r.Intn(2) == 0,
	}
	defer func() { split, panicked = c.split, recover() }()
	count := []int{3, 3, 5}[r.Intn(3)]
	var voters []uint64
	for id := range uint64(count) {
		voters = append(voters, id+1)
	}
	if c.changes {
		count, voters = 5, []uint64{1, 2, 3}
	}
	for n := range count {
		disk := raft.NewMemoryStorage()
		disk.ApplySnapshot(&raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{ConfState: &raftpb.ConfState{Voters: voters}}})
		s := &server{id: uint64(n + 1), disk: disk}
		c.servers = append(c.servers, s)
		c.start(s, false)
	}
	for range events {
		c.event()
	}
	return
}

func main() {
	first := flag.Int64("seed", 1, "the first")
	runs := flag.Int64("runs", 1, "")
	events := flag.Int("events", 2000, "of a run")
	out := flag.String("out", ".", "folder of the files")
	flag.Parse()
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	for seed := *first; seed < *first+*runs; seed++ {
		split, panicked := run(seed, *events, filepath.Join(*out, fmt.Sprintf("%d.ndjson", seed)))
		if split {
			fmt.Println(seed, "split")
		}
		if panicked != nil {
			fmt.Printf("%d panicked: %.100v\n", seed, panicked)
		}
	}
}
