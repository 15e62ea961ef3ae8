// An adapter for etcd's raft: go build -o adapter . && lockstep drive -- ./adapter
package main

import (
	cryptorand "crypto/rand"
	"fmt"
	"io"
	"log"
	"maps"
	"math"
	"math/rand"
	"slices"
	"strconv"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

const tickMs, electionTicks = 50, 5
const unconfirmed = math.MaxUint64

type server struct {
	disk   *raft.MemoryStorage // survives a restart
	random *rand.Rand

	node    *raft.RawNode
	applied uint64
	sum     uint64            // the state machine: the sum of the applied values
	spareMs int64             // time since the last whole tick
	waiting map[uint64]bool   // values that were proposed here since the last start
	reads   map[uint64]uint64 // the index that each unanswered read waits for
}

type cluster struct {
	config   raft.Config
	members  *pb.ConfState
	servers  map[uint64]*server
	messages map[uint64]*pb.Message
	lastID   uint64
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// reset draws the library's settings from the seed, so that a campaign covers their combinations.
func (c *cluster) reset(req request) map[string]any {
	random := rand.New(rand.NewSource(req.Seed))
	*c = cluster{members: &pb.ConfState{}, servers: map[uint64]*server{}, messages: map[uint64]*pb.Message{}}
	c.config = raft.Config{
		ElectionTick: electionTicks, HeartbeatTick: 1, MaxInflightMsgs: 4, MaxCommittedSizePerReady: math.MaxUint64,
		PreVote: random.Intn(4) == 0, CheckQuorum: random.Intn(4) == 0,
		MaxSizePerMsg: []uint64{0, 0, 1024}[random.Intn(3)], // 0 is one entry per message
		// A forwarded proposal that the network duplicates would be committed twice.
		DisableProposalForwarding: true,
		Logger:                    &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}
	for n := range req.Servers {
		c.members.Voters = append(c.members.Voters, n+1)
		c.servers[n+1] = &server{disk: raft.NewMemoryStorage(), random: rand.New(rand.NewSource(random.Int63()))}
	}
	for _, s := range c.servers {
		check(s.disk.ApplySnapshot(&pb.Snapshot{Metadata: &pb.SnapshotMetadata{ConfState: c.members}}))
	}
	traits := map[string]any{
		"electionTimeoutMs": 2 * electionTicks * tickMs, "heartbeatMs": tickMs,
		"transport": "datagrams", "restart": true, "compact": true, "reads": "quorum", "transfer": true,
		"followerReads": true,
	}
	if c.config.CheckQuorum {
		traits["stickyMs"] = electionTicks * tickMs
	}
	return traits
}

func (c *cluster) handle(req request, rep *reply) {
	if req.Op == "reset" {
		rep.Traits = c.reset(req)
		return
	}
	s := c.servers[req.Server]
	// The library draws its election timeouts from crypto/rand. A seeded reader makes a run repeatable.
	cryptorand.Reader = s.random
	switch req.Op {
	case "start":
		config := c.config
		config.ID, config.Storage, config.Applied = req.Server, s.disk, must(s.disk.FirstIndex())-1
		s.node, s.applied, s.spareMs, s.waiting = must(raft.NewRawNode(&config)), config.Applied, 0, map[uint64]bool{}
		s.sum, s.reads = number(must(s.disk.Snapshot()).Data), map[uint64]uint64{}
	case "tick":
		for s.spareMs += req.Ms; s.spareMs >= tickMs; s.spareMs -= tickMs {
			s.node.Tick()
			c.drain(s, rep)
		}
	case "deliver":
		check(s.node.Step(proto.CloneOf(c.messages[req.ID])))
		if !req.Keep {
			delete(c.messages, req.ID)
		}
	case "lose":
		delete(c.messages, req.ID)
	case "propose":
		s.waiting[req.Value] = s.node.Propose(fmt.Append(nil, req.Value)) == nil
	case "read":
		s.reads[req.Read] = unconfirmed
		s.node.ReadIndex(fmt.Append(nil, req.Read))
	case "transfer":
		s.node.TransferLeader(req.To)
	case "compact":
		if s.applied >= must(s.disk.FirstIndex()) {
			must(s.disk.CreateSnapshot(s.applied, c.members, fmt.Append(nil, s.sum)))
			check(s.disk.Compact(s.applied))
		}
	}
	c.drain(s, rep)
	rep.State = s.state()
}

// drain is the usual Ready loop of a program that uses the library: save, send, apply.
func (c *cluster) drain(s *server, rep *reply) {
	for s.node.HasReady() {
		ready := s.node.Ready()
		if !raft.IsEmptySnap(ready.Snapshot) {
			check(s.disk.ApplySnapshot(ready.Snapshot))
			s.applied, s.sum = ready.Snapshot.GetMetadata().GetIndex(), number(ready.Snapshot.Data)
		}
		check(s.disk.Append(ready.Entries))
		if !raft.IsEmptyHardState(ready.HardState) {
			check(s.disk.SetHardState(ready.HardState))
		}
		for _, m := range ready.Messages {
			c.lastID++
			c.messages[c.lastID] = m
			rep.Sent = append(rep.Sent, sent{c.lastID, m.GetTo(), describe(m)})
			if m.GetType() == pb.MsgSnap {
				s.node.ReportSnapshot(m.GetTo(), raft.SnapshotFinish) // or the leader waits forever for a lost one
			}
		}
		for _, entry := range ready.CommittedEntries {
			s.applied, s.sum = entry.GetIndex(), s.sum+number(entry.GetData())
			rep.Applied = append(rep.Applied, pair{s.applied, valueOf(entry)})
			if value, ok := valueOf(entry).(uint64); ok && s.waiting[value] {
				rep.Acked = append(rep.Acked, value)
			}
		}
		s.serveReads(ready.ReadStates, rep)
		s.node.Advance(ready)
	}
}

// serveReads answers each waiting read once the state machine has reached the read's confirmed index.
func (s *server) serveReads(confirmed []raft.ReadState, rep *reply) {
	for _, read := range confirmed {
		if n := number(read.RequestCtx); s.reads[n] == unconfirmed {
			s.reads[n] = read.Index
		}
	}
	for _, n := range slices.Sorted(maps.Keys(s.reads)) {
		if s.reads[n] <= s.applied {
			rep.Reads = append(rep.Reads, [2]uint64{n, s.applied})
			delete(s.reads, n)
		}
	}
}

// state reads term, vote and commit index from memory, and the log from the disk, which drain has brought up to date.
func (s *server) state() *state {
	status := s.node.BasicStatus()
	first, last := must(s.disk.FirstIndex()), must(s.disk.LastIndex())
	entries := []pair{}
	if first <= last {
		for _, entry := range must(s.disk.Entries(first, last+1, math.MaxUint64)) {
			entries = append(entries, pair{entry.GetTerm(), valueOf(entry)})
		}
	}
	return &state{
		Term: status.GetTerm(), Vote: status.GetVote(), Leader: status.RaftState == raft.StateLeader,
		Commit: status.GetCommit(), Snapshot: [2]uint64{first - 1, must(s.disk.Term(first - 1))}, Log: entries,
		Machine: [2]uint64{s.applied, s.sum},
	}
}

func valueOf(entry *pb.Entry) any {
	if len(entry.GetData()) == 0 {
		return nil
	}
	return number(entry.GetData())
}

func number(text []byte) uint64 {
	if len(text) == 0 {
		return 0
	}
	return must(strconv.ParseUint(string(text), 10, 64))
}

func describe(m *pb.Message) string {
	text := fmt.Sprintf("%s term %d", m.GetType(), m.GetTerm())
	switch m.GetType() {
	case pb.MsgVote, pb.MsgPreVote:
		text += fmt.Sprintf(" last %d/%d", m.GetIndex(), m.GetLogTerm())
	case pb.MsgApp:
		text += fmt.Sprintf(" prev %d/%d +%d commit %d", m.GetIndex(), m.GetLogTerm(), len(m.Entries), m.GetCommit())
	case pb.MsgAppResp:
		text += fmt.Sprintf(" index %d", m.GetIndex())
	}
	if m.GetReject() {
		text += " rejected"
	}
	return text
}

func main() {
	serve(new(cluster).handle)
}
