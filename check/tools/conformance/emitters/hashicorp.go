// hashicorp.go: stores for hashicorp/raft that write lines for lockstep conform.
//
//	emitter, err := NewEmitter("s1.ndjson", address, logs, stable)
//	r, err := raft.NewRaft(config, fsm, emitter, emitter, snapshots, transport)
//	emitter.Started(r)
//
// Use one file per server, and keep the file across restarts. The emitter forwards the optional interfaces of your log
// store: `MonotonicLogStore` and, for version 1.8, `CommitTrackingLogStore`.
package main

import (
	"encoding/json"
	"errors"
	"hash/crc32"
	"os"
	"strconv"
	"sync"

	"github.com/hashicorp/raft"
)

// Emitter is what NewRaft gets as LogStore and StableStore.
type Emitter struct {
	raft.LogStore
	raft.StableStore
	mu    sync.Mutex
	file  *os.File
	raft  *raft.Raft
	known string
	line  struct {
		Node     string    `json:"node"` // the server's address: votes name it
		Restart  bool      `json:"restart,omitempty"`
		Term     uint64    `json:"term"`
		Vote     string    `json:"vote,omitempty"`
		Leader   bool      `json:"leader,omitempty"`
		Last     [2]uint64 `json:"last"`
		Commit   uint64    `json:"commit"`
		Members  []string  `json:"members,omitempty"`
		From     uint64    `json:"from,omitempty"`
		Entries  [][3]any  `json:"entries,omitempty"`
		Snapshot uint64    `json:"snapshot,omitempty"`
	}
}

// NewEmitter goes on with the server's file, if there is one.
func NewEmitter(name string, address raft.ServerAddress, logs raft.LogStore, stable raft.StableStore) (*Emitter, error) {
	file, err := os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, err
	}
	e := &Emitter{LogStore: logs, StableStore: stable, file: file}
	e.line.Node = string(address)
	if size, _ := file.Seek(0, 2); size > 0 {
		e.line.Restart = true
		file.WriteString("\n") // a crash may have torn the last line
	}
	err = e.readLast()
	e.write()
	return e, err
}

// Started is called with what NewRaft returns.
func (e *Emitter) Started(r *raft.Raft) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.raft = r
	e.readLast()
	e.write()
}

func (e *Emitter) write() {
	defer func() { e.line.From, e.line.Entries, e.line.Snapshot = 0, nil, 0 }()
	if e.line.Restart && e.raft == nil {
		return // the log may end in a snapshot, which only Started reveals
	}
	e.line.Term, _ = e.GetUint64([]byte("CurrentTerm"))
	e.line.Vote = ""
	if term, _ := e.GetUint64([]byte("LastVoteTerm")); term == e.line.Term {
		vote, _ := e.Get([]byte("LastVoteCand"))
		e.line.Vote = string(vote)
	}
	if e.raft != nil {
		if state := e.raft.State(); state != raft.Shutdown { // until it has stopped, a leader goes on
			e.line.Leader = state == raft.Leader
		}
		if e.raft.LastIndex() > e.line.Last[0] {
			e.readLast() // a snapshot was installed
		}
		e.line.Commit, e.line.Members = e.raft.CommitIndex(), nil
		for _, server := range e.raft.GetConfiguration().Configuration().Servers {
			if server.Suffrage == raft.Voter {
				e.line.Members = append(e.line.Members, string(server.Address))
			}
		}
	}
	if text, _ := json.Marshal(e.line); string(text) != e.known {
		e.known = string(text)
		e.file.Write(append(text, '\n'))
	}
	e.line.Restart = false
}

// readLast finds the last entry: that of the log, or that of a later snapshot.
func (e *Emitter) readLast() error {
	var last raft.Log
	index, err := e.LogStore.LastIndex()
	if err == nil && index > 0 {
		err = e.LogStore.GetLog(index, &last)
	}
	if err != nil {
		return err
	}
	e.line.Last = [2]uint64{index, last.Term}
	if e.raft != nil {
		stats := e.raft.Stats()
		if snapshot, _ := strconv.ParseUint(stats["last_snapshot_index"], 10, 64); snapshot > index {
			term, _ := strconv.ParseUint(stats["last_snapshot_term"], 10, 64)
			e.line.Last = [2]uint64{snapshot, term}
		}
	}
	return nil
}

func (e *Emitter) Set(key, value []byte) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	defer e.write()
	return e.StableStore.Set(key, value)
}

func (e *Emitter) SetUint64(key []byte, value uint64) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if string(key) == "CurrentTerm" { // LastVoteTerm is half a vote
		defer e.write()
	}
	return e.StableStore.SetUint64(key, value)
}

func (e *Emitter) StoreLog(entry *raft.Log) error { return e.StoreLogs([]*raft.Log{entry}) }

func (e *Emitter) StoreLogs(entries []*raft.Log) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.LogStore.StoreLogs(entries); err != nil || len(entries) == 0 {
		return err
	}
	e.line.From = entries[0].Index
	if e.line.From > e.line.Last[0]+1 {
		e.line.Snapshot = e.line.From - 1 // one has come since
	}
	for _, entry := range entries {
		e.line.Entries = append(e.line.Entries, [3]any{entry.Term, crc32.ChecksumIEEE(entry.Data), entry.Type == raft.LogConfiguration})
		e.line.Last = [2]uint64{entry.Index, entry.Term}
	}
	e.write()
	return nil
}

func (e *Emitter) DeleteRange(from, to uint64) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	err := e.LogStore.DeleteRange(from, to)
	e.readLast()
	e.write()
	return err
}

// GetLog is called for each message to a follower, once it has a commitIndex, and before entries are applied.
func (e *Emitter) GetLog(index uint64, entry *raft.Log) error {
	e.mu.Lock()
	if e.raft != nil && e.raft.CommitIndex() != e.line.Commit {
		e.write()
	}
	e.mu.Unlock()
	return e.LogStore.GetLog(index, entry)
}

// IsMonotonic forwards raft.MonotonicLogStore. Such a store refuses gaps, so raft must empty it after a snapshot.
func (e *Emitter) IsMonotonic() bool {
	store, ok := e.LogStore.(interface{ IsMonotonic() bool })
	return ok && store.IsMonotonic()
}

// commitTracking is raft.CommitTrackingLogStore of version 1.8, which raft uses only with RestoreCommittedLogs.
type commitTracking interface {
	StageCommitIndex(index uint64) error
	GetCommitIndex() (uint64, error)
}

var errNoCommitTracking = errors.New("the log store is not a CommitTrackingLogStore")

func (e *Emitter) StageCommitIndex(index uint64) error {
	if store, ok := e.LogStore.(commitTracking); ok {
		return store.StageCommitIndex(index)
	}
	return errNoCommitTracking
}

func (e *Emitter) GetCommitIndex() (uint64, error) {
	if store, ok := e.LogStore.(commitTracking); ok {
		return store.GetCommitIndex()
	}
	return 0, errNoCommitTracking
}
