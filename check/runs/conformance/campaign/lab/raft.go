package main

import (
	"math/rand"
	"slices"
	"sync/atomic"
	"time"
)

// Raft is one as students write it: a mutex, goroutines, calls with answers. The log has an entry 0 of term 0, and a leader
// adds none when its term begins.
type Raft struct {
	mu       conformMutex
	network  *Network
	disk     *Disk
	me       int
	killed   atomic.Bool
	State    // on disk
	leader   bool
	commit   int
	next     []int
	match    []int
	deadline time.Time
}

type Entry struct{ Term, Value int }

type State struct {
	Term, Vote int
	Log        []Entry
}

type VoteRequest struct{ Term, Candidate, LastIndex, LastTerm int }
type AppendRequest struct {
	Term, Prev, PrevTerm, Commit int
	Entries                      []Entry
}
type Answer struct {
	Term int
	OK   bool
}

func Make(network *Network, me int, disk *Disk) *Raft {
	rf := &Raft{network: network, disk: disk, me: me, State: disk.Read()}
	rf.mu.observe(network.ends, me, disk, func() conformState {
		last := len(rf.Log) - 1
		return conformState{Term: rf.Term, Vote: rf.Vote, Leader: rf.leader, LastIndex: last, LastTerm: rf.Log[last].Term,
			Commit: rf.commit}
	})
	rf.mu.Lock()
	rf.wait()
	rf.mu.Unlock()
	go rf.tick()
	return rf
}

func (rf *Raft) wait() {
	rf.deadline = time.Now().Add(time.Duration(40+rand.Intn(60)) * time.Millisecond)
}

func (rf *Raft) tick() {
	for !rf.killed.Load() {
		time.Sleep(8 * time.Millisecond)
		rf.mu.Lock()
		if rf.leader {
			rf.replicate()
		} else if time.Now().After(rf.deadline) {
			rf.campaign()
		}
		rf.mu.Unlock()
	}
}

// hear takes over a later term.
func (rf *Raft) hear(term int) {
	if term > rf.Term {
		rf.Term, rf.Vote, rf.leader = term, -1, false
		rf.disk.Write(rf.State)
	}
}

func (rf *Raft) campaign() {
	rf.Term++
	rf.Vote = rf.me
	rf.disk.Write(rf.State)
	rf.wait()
	last := len(rf.Log) - 1
	request, votes := VoteRequest{rf.Term, rf.me, last, rf.Log[last].Term}, 1
	rf.network.ToOthers(rf.me, func(peer int) {
		var answer Answer
		if !rf.network.Call(rf, peer, func(to *Raft) { answer = to.RequestVote(request) }) {
			return
		}
		rf.mu.Lock()
		defer rf.mu.Unlock()
		rf.hear(answer.Term)
		if !answer.OK || rf.leader || rf.Term != request.Term {
			return
		}
		if votes++; votes*2 > len(rf.network.servers) {
			rf.leader = true
			rf.match = make([]int, len(rf.network.servers))
			rf.next = slices.Repeat([]int{len(rf.Log)}, len(rf.network.servers))
			rf.replicate()
		}
	})
}

func (rf *Raft) replicate() {
	requests := make([]AppendRequest, len(rf.next))
	for peer, next := range rf.next {
		requests[peer] = AppendRequest{rf.Term, next - 1, rf.Log[next-1].Term, rf.commit, slices.Clone(rf.Log[next:])}
	}
	rf.network.ToOthers(rf.me, func(peer int) {
		request := requests[peer]
		var answer Answer
		if !rf.network.Call(rf, peer, func(to *Raft) { answer = to.AppendEntries(request) }) {
			return
		}
		rf.mu.Lock()
		defer rf.mu.Unlock()
		rf.hear(answer.Term)
		if !rf.leader || rf.Term != request.Term {
			return
		}
		if !answer.OK {
			rf.next[peer] = max(1, min(rf.next[peer], request.Prev))
			return
		}
		rf.match[peer] = max(rf.match[peer], request.Prev+len(request.Entries))
		rf.next[peer] = rf.match[peer] + 1
		stored := slices.Clone(rf.match)
		stored[rf.me] = len(rf.Log) - 1
		slices.Sort(stored)
		if n := stored[(len(stored)-1)/2]; n > rf.commit && rf.Log[n].Term == rf.Term {
			rf.commit = n
		}
	})
}

func (rf *Raft) RequestVote(m VoteRequest) Answer {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.hear(m.Term)
	last := len(rf.Log) - 1
	upToDate := m.LastTerm > rf.Log[last].Term || m.LastTerm == rf.Log[last].Term && m.LastIndex >= last
	if m.Term < rf.Term || rf.Vote >= 0 && rf.Vote != m.Candidate || !upToDate {
		return Answer{rf.Term, false}
	}
	rf.Vote = m.Candidate
	rf.disk.Write(rf.State)
	rf.wait()
	return Answer{rf.Term, true}
}

func (rf *Raft) AppendEntries(m AppendRequest) Answer {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.hear(m.Term)
	if m.Term < rf.Term {
		return Answer{rf.Term, false}
	}
	rf.wait()
	if m.Prev >= len(rf.Log) || rf.Log[m.Prev].Term != m.PrevTerm {
		return Answer{rf.Term, false}
	}
	for n, entry := range m.Entries {
		if at := m.Prev + 1 + n; at == len(rf.Log) || rf.Log[at].Term != entry.Term {
			rf.Log = append(slices.Clone(rf.Log[:at]), m.Entries[n:]...)
			rf.disk.Write(rf.State)
			break
		}
	}
	rf.commit = max(rf.commit, min(m.Commit, m.Prev+len(m.Entries)))
	return Answer{rf.Term, true}
}

// Start is what a client calls.
func (rf *Raft) Start(value int) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.leader {
		rf.Log = append(rf.Log, Entry{rf.Term, value})
		rf.disk.Write(rf.State)
	}
}
