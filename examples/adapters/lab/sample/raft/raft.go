// Package raft is a Raft in the style of the labs, with a mutex, goroutines and calls. It exists to test the adapter,
// and is not a solution of the labs: it has no GetState or Kill, and backs up one entry at a time.
package raft

import (
	"bytes"
	"encoding/gob"
	"math/rand"
	"sort"
	"sync"
	"time"

	"sample/labrpc"
)

type Entry struct {
	Term    int
	Command interface{}
}

type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	persister *Persister
	me        int
	committed *sync.Cond
	deadline  time.Time

	currentTerm, votedFor int
	log                   []Entry // The first entry is a placeholder for the snapshot.
	snapshotIndex         int
	snapshot              []byte

	leader                bool
	commitIndex           int
	nextIndex, matchIndex []int
}

type saved struct {
	Term, VotedFor, SnapshotIndex int
	Log                           []Entry
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	state := saved{VotedFor: -1, Log: []Entry{{}}}
	if data := persister.ReadRaftState(); len(data) > 0 {
		state = saved{}
		gob.NewDecoder(bytes.NewReader(data)).Decode(&state)
	}
	rf := &Raft{peers: peers, persister: persister, me: me, snapshot: persister.ReadSnapshot()}
	rf.currentTerm, rf.votedFor, rf.log = state.Term, state.VotedFor, state.Log
	rf.snapshotIndex, rf.commitIndex = state.SnapshotIndex, state.SnapshotIndex
	rf.committed = sync.NewCond(&rf.mu)
	rf.resetTimer()
	go rf.ticker()
	go rf.applier(applyCh, rf.snapshotIndex)
	return rf
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.leader {
		rf.log = append(rf.log, Entry{rf.currentTerm, command})
		rf.persist()
		rf.toOthers(rf.replicate)
	}
	return rf.lastIndex(), rf.currentTerm, rf.leader
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.snapshotIndex {
		rf.compact(index, rf.at(index).Term, snapshot)
	}
}

func (rf *Raft) lastIndex() int     { return rf.snapshotIndex + len(rf.log) - 1 }
func (rf *Raft) at(index int) Entry { return rf.log[index-rf.snapshotIndex] }

func (rf *Raft) has(index, term int) bool {
	return index <= rf.lastIndex() && rf.at(index).Term == term
}

func (rf *Raft) persist() {
	var state bytes.Buffer
	gob.NewEncoder(&state).Encode(saved{rf.currentTerm, rf.votedFor, rf.snapshotIndex, rf.log})
	rf.persister.Save(state.Bytes(), rf.snapshot)
}

func (rf *Raft) compact(index, term int, snapshot []byte) {
	log := []Entry{{Term: term}}
	if rf.has(index, term) {
		log = append(log, rf.log[index-rf.snapshotIndex+1:]...)
	}
	rf.log, rf.snapshotIndex, rf.snapshot = log, index, snapshot
	rf.persist()
}

func (rf *Raft) commit(index int) {
	if index > rf.commitIndex {
		rf.commitIndex = index
		rf.committed.Signal()
	}
}

func (rf *Raft) applier(applyCh chan ApplyMsg, applied int) {
	for {
		rf.mu.Lock()
		for applied == rf.commitIndex {
			rf.committed.Wait()
		}
		var message ApplyMsg
		if applied++; applied <= rf.snapshotIndex {
			applied = rf.snapshotIndex
			message = ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotIndex: applied, SnapshotTerm: rf.log[0].Term}
		} else {
			message = ApplyMsg{CommandValid: true, Command: rf.at(applied).Command, CommandIndex: applied}
		}
		rf.mu.Unlock()
		applyCh <- message
	}
}

func (rf *Raft) resetTimer() {
	rf.deadline = time.Now().Add(time.Duration(300+rand.Intn(200)) * time.Millisecond)
}

func (rf *Raft) ticker() {
	for range time.Tick(100 * time.Millisecond) {
		rf.mu.Lock()
		if rf.leader {
			rf.toOthers(rf.replicate)
		} else if time.Now().After(rf.deadline) {
			rf.campaign()
		}
		rf.mu.Unlock()
	}
}

func (rf *Raft) toOthers(send func(peer int)) {
	for peer := range rf.peers {
		if peer != rf.me {
			send(peer)
		}
	}
}

func (rf *Raft) adopt(term int) {
	if term > rf.currentTerm {
		rf.currentTerm, rf.votedFor, rf.leader = term, -1, false
		rf.persist()
	}
}

// call handles the reply under the lock, unless the term has changed.
func (rf *Raft) call(peer int, method string, args interface{}, handle func(ok bool)) {
	term := rf.currentTerm
	go func() {
		var reply Reply
		if !rf.peers[peer].Call("Raft."+method, args, &reply) {
			return
		}
		rf.mu.Lock()
		defer rf.mu.Unlock()
		if rf.adopt(reply.Term); rf.currentTerm == term {
			handle(reply.OK)
		}
	}()
}

func (rf *Raft) campaign() {
	rf.currentTerm, rf.votedFor = rf.currentTerm+1, rf.me
	rf.persist()
	rf.resetTimer()
	args, votes := &VoteArgs{rf.currentTerm, rf.me, rf.lastIndex(), rf.at(rf.lastIndex()).Term}, 1
	rf.toOthers(func(peer int) {
		rf.call(peer, "RequestVote", args, func(granted bool) {
			if granted {
				votes++
			}
			if !rf.leader && votes*2 > len(rf.peers) {
				rf.leader, rf.nextIndex, rf.matchIndex = true, make([]int, len(rf.peers)), make([]int, len(rf.peers))
				rf.toOthers(func(peer int) { rf.nextIndex[peer] = rf.lastIndex() + 1 })
				rf.toOthers(rf.replicate)
			}
		})
	})
}

func (rf *Raft) replicate(peer int) {
	prev := rf.nextIndex[peer] - 1
	if prev < rf.snapshotIndex {
		args := &SnapshotArgs{rf.currentTerm, rf.snapshotIndex, rf.log[0].Term, rf.snapshot}
		rf.call(peer, "InstallSnapshot", args, func(bool) { rf.matched(peer, args.LastIndex) })
		return
	}
	entries := append([]Entry{}, rf.log[prev-rf.snapshotIndex+1:]...)
	args := &AppendArgs{rf.currentTerm, prev, rf.at(prev).Term, rf.commitIndex, entries}
	rf.call(peer, "AppendEntries", args, func(ok bool) {
		if ok {
			rf.matched(peer, prev+len(entries))
		} else if rf.nextIndex[peer] == prev+1 {
			rf.nextIndex[peer] = prev
			rf.replicate(peer)
		}
	})
}

func (rf *Raft) matched(peer, index int) {
	if index <= rf.matchIndex[peer] {
		return
	}
	rf.matchIndex[peer], rf.nextIndex[peer], rf.matchIndex[rf.me] = index, index+1, rf.lastIndex()
	stored := append([]int{}, rf.matchIndex...)
	sort.Ints(stored)
	if n := stored[(len(stored)-1)/2]; n > rf.commitIndex && rf.at(n).Term == rf.currentTerm {
		rf.commit(n)
	}
}
