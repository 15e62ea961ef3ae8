package lockstep

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"
)

const (
	trials      = 30
	trialTickMs = 10
	trialWaitMs = 10_000 // The course's tests allow five seconds for an election.
)

// measurement holds a lab's timing and features, as observed in runs without faults. Its fields are also in Traits.
type measurement struct {
	ElectionTimeoutMs int    `json:"electionTimeoutMs"`
	HeartbeatMs       int    `json:"heartbeatMs"`
	StickyMs          int    `json:"stickyMs"`
	Restart           bool   `json:"restart"`
	Compact           bool   `json:"compact"`
	Timed             bool   `json:"timed"`              // False if a timeout is only a default.
	Mismatch          string `json:"mismatch,omitempty"` // How Lab.State contradicts the Raft's behaviour.
}

// trial is a run of three servers on a network without loss or delay.
type trial struct {
	*run
	states [4]State
	acked  bool
}

// step reports whether the server has sent a message.
func (c *trial) step(step request) bool {
	before := c.lastID
	reply := c.answer(step)
	c.states[step.Server] = reply["state"].(State)
	c.acked = c.acked || len(reply["acked"].([]int)) > 0
	return c.lastID > before
}

func (c *trial) tick(server int) bool {
	return c.step(request{Op: "tick", Server: server, Ms: trialTickMs})
}

// deliver delivers a limited number of messages, because some Rafts never stop sending.
func (c *trial) deliver() {
	for n := 0; n < 20 && len(c.inFlight) > 0; n++ {
		id := slices.Min(slices.Collect(maps.Keys(c.inFlight)))
		c.step(request{Op: "deliver", Server: c.inFlight[id].to, ID: id})
	}
}

func (c *trial) advance() {
	for server := 1; server <= 3; server++ {
		c.tick(server)
		c.deliver()
	}
}

func (c *trial) leader() int {
	return slices.IndexFunc(c.states[:], func(state State) bool { return state.Leader })
}

// timeUntil repeats an attempt that takes one tick. It returns 0 if the attempt never succeeds.
func timeUntil(attempt func() bool) int {
	for ms := trialTickMs; ms <= trialWaitMs; ms += trialTickMs {
		if attempt() {
			return ms
		}
	}
	return 0
}

func (c *trial) untilSent(server int) int {
	return timeUntil(func() bool { return c.tick(server) })
}

// elect returns a cluster that has had time to elect a leader. The seed also varies the phases of the timers.
func (lab Lab) elect(t *testing.T, seed int) *trial {
	c := &trial{run: &run{t: t, dir: ".", start: func(life *Life) Server { return lab.start(life, 0) }}}
	c.answer(request{Op: "reset", Servers: 3, Seed: int64(seed)})
	for server := 1; server <= 3; server++ {
		c.step(request{Op: "start", Server: server})
	}
	timeUntil(func() bool { c.advance(); return c.leader() > 0 })
	for range 30 + 3*seed {
		c.advance()
	}
	return c
}

// measure writes measurement.json after each stage. If the Raft panics, the search starts from the last one.
func (lab Lab) measure(t *testing.T) {
	found := measurement{Restart: !lab.NoRestarts, Compact: true}
	var election, heartbeat int
	shortest := trialWaitMs
	save := func() {
		// The longest of the samples is below the longest timeout, so a tenth is added.
		electionMs, heartbeatMs := cmp.Or(lab.ElectionTimeoutMs, (election*11/10+99)/100*100), cmp.Or(lab.HeartbeatMs, heartbeat)
		found.Timed = electionMs > 0 && heartbeatMs > 0
		found.ElectionTimeoutMs, found.HeartbeatMs = cmp.Or(electionMs, 1000), cmp.Or(heartbeatMs, 100)
		text, _ := json.Marshal(found)
		if err := os.WriteFile("measurement.json", text, 0o600); err != nil {
			giveUp("%v", err)
		}
	}
	save()
	for seed := range trials {
		c := lab.elect(t, seed)
		leader := c.leader()
		if leader < 0 {
			continue
		}
		c.untilSent(leader)
		c.deliver()
		heartbeat = max(heartbeat, c.untilSent(leader))
		c.deliver()
		one, other := c.untilSent(leader%3+1), c.untilSent((leader+1)%3+1)
		election, shortest = max(election, one, other), min(shortest, one, other)
		save()
	}
	lab.elect(t, 0).tryFeatures(&found)
	save()
	// Such a follower votes again after the shortest election timeout (section 6 of the paper).
	if lab.elect(t, 0).refusesVotes() {
		found.StickyMs = shortest
		save()
	}
	os.Exit(0)
}

// refusesVotes reports whether a follower that has just heard the leader refuses its vote.
func (c *trial) refusesVotes() bool {
	leader := c.leader()
	if leader < 0 {
		return false
	}
	candidate, voter := leader%3+1, (leader+1)%3+1
	c.untilSent(candidate)
	c.deliver()
	return c.states[voter].Vote != candidate
}

// tryFeatures commits values and takes a snapshot. A feature is missing only if it has no effect at all.
func (c *trial) tryFeatures(found *measurement) {
	commit := func(value int) bool {
		c.acked = false
		for server := 1; server <= 3; server++ {
			c.step(request{Op: "propose", Server: server, Value: value})
		}
		return timeUntil(func() bool { c.advance(); return c.acked }) > 0
	}
	committed := commit(101) && commit(102)
	leader := max(1, c.leader())
	disk := func(server int) labPersister { return c.lives[server].Disk["persister"].(labPersister) }
	found.Restart = found.Restart && len(disk(1).ReadRaftState())+len(disk(2).ReadRaftState())+len(disk(3).ReadRaftState()) > 0
	if !committed {
		return
	}
	expectLast := func(value int, compacted bool) {
		s := c.states[leader]
		last := len(s.Log) - 1
		if !s.Leader || last < 0 || s.Log[last] != (Entry{s.Term, value}) || s.Snapshot[0]+len(s.Log) != s.Commit ||
			compacted && s.Snapshot[0] > 0 && s.Snapshot[1] == 0 {
			found.Mismatch = cmp.Or(found.Mismatch, fmt.Sprintf("a leader that has committed the value %d shows %+v", value, s))
		}
	}
	expectLast(102, false)
	length := len(c.states[leader].Log)
	c.step(request{Op: "compact", Server: leader})
	if commit(103) && c.leader() == leader {
		found.Compact = len(disk(leader).ReadSnapshot()) > 0 || len(c.states[leader].Log) <= length
		expectLast(103, found.Compact)
	}
}
