// Scripted servers that use the lab emitter under the conditions of the labs' skeletons: an old version of Go, other
// types and names, several tests in one run, and servers in their own processes.
package main

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"strconv"
	"sync"
)

// Solutions declare names like these.
type (
	Line  struct{}
	Mutex struct{}
	Term  uint64
)

func trace() {}

type End struct{ ch chan int }

type Persister struct{ state []byte }

func (p *Persister) ReadRaftState() []byte { return p.state }
func (p *Persister) RaftStateSize() int    { return len(p.state) }

type Raft struct {
	mu        conformMutex
	changed   *sync.Cond
	persister *Persister
	term      Term
	votedTo   *int32
	leads     bool
	last      int64
	lastTerm  Term
	commit    int
}

func newNetwork() []*End {
	end := &End{make(chan int)}
	return []*End{end, end, end}
}

// Make starts a server. The persisted state is a term in which the server has voted for server 0.
func Make(peers []*End, me int, persisted string) *Raft {
	rf := &Raft{persister: &Persister{[]byte(persisted)}}
	rf.changed = sync.NewCond(&rf.mu)
	if term, err := strconv.Atoi(persisted); err == nil {
		rf.term, rf.votedTo = Term(term), new(int32)
	}
	rf.mu.observe(peers, me, rf.persister, func() conformState {
		return conformState{
			Term: rf.term, Vote: rf.votedTo, Leader: rf.leads,
			LastIndex: rf.last, LastTerm: rf.lastTerm, Commit: rf.commit, Applied: rf.commit,
		}
	})
	rf.mu.RLock()
	defer rf.mu.RUnlock()
	return rf
}

func (rf *Raft) vote(term Term, persist, leads bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.term, rf.votedTo, rf.leads = term, new(int32), leads
	if persist {
		rf.persister.state = []byte(fmt.Sprint(term))
	}
}

func elect(peers []*End) []*Raft {
	servers := []*Raft{Make(peers, 0, ""), Make(peers, 1, ""), Make(peers, 2, "")}
	for _, rf := range servers {
		rf.vote(1, true, false)
	}
	servers[0].vote(1, true, true)
	return servers
}

// TestAgreement replicates entries. Each entry commits the previous one.
func TestAgreement() {
	servers := elect(newNetwork())
	for commit := 0; commit < 10; commit++ {
		for _, rf := range servers {
			rf.mu.Lock()
			rf.last, rf.lastTerm, rf.commit = rf.last+1, rf.term, commit
			rf.mu.Unlock()
		}
	}
}

// TestRestart has a server that keeps running after its persister was copied, and after its restart.
func TestRestart() {
	peers := newNetwork()
	crashed := elect(peers)[0]
	crashed.vote(2, true, false)
	Make(peers, 0, "1")
	crashed.vote(3, true, false)
}

// TestLostVote has a bug: a vote is not persisted.
func TestLostVote() {
	peers := newNetwork()
	elect(peers)[0].vote(2, false, false)
	Make(peers, 0, "1")
}

// inProcesses runs one test. Server 0 restarts twice, and loses a term that it reached after its persister was copied.
func inProcesses(tester string) {
	for _, life := range []struct{ me, persisted, votes string }{
		{"0", "", "1"}, {"1", "", "1"}, {"2", "", "1"}, {"0", "1", "2"}, {"0", "1", ""},
	} {
		server := exec.Command(os.Args[0], "--flag", "0", life.me, "3", tester, "a", "b", "c")
		server.Env = append(os.Environ(), "PERSISTED="+life.persisted, "VOTES="+life.votes)
		if output, err := server.CombinedOutput(); err != nil {
			log.Fatal(err, string(output))
		}
	}
}

func main() {
	switch os.Args[1] {
	case "agreement":
		TestAgreement()
	case "goroutines":
		TestRestart()
		TestLostVote()
	case "processes":
		inProcesses("first")
		inProcesses("second")
	default:
		me, _ := strconv.Atoi(os.Args[3])
		rf := Make(newNetwork(), me, os.Getenv("PERSISTED"))
		if term, err := strconv.Atoi(os.Getenv("VOTES")); err == nil {
			rf.vote(Term(term), true, false)
		}
	}
}
