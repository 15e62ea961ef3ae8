// etcd.go: lines for lockstep conform, from the Ready loop of a server of etcd's raft 3.6 or 3.7.
//
//	emitter := NewEmitter(file, id, storage, isRestart) // before raft.StartNode or raft.RestartNode
//	// In the Ready loop, after saving and before sending:
//	emitter.Saved(rd)
//	// For each committed membership change:
//	emitter.Changed(node.ApplyConfChange(change))
package main

import (
	"encoding/json"
	"hash/crc32"
	"io"
	"reflect"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

type Emitter struct {
	Node     uint64     `json:"node"`
	Restart  bool       `json:"restart,omitempty"`
	Term     uint64     `json:"term"`
	Vote     uint64     `json:"vote,omitempty"`
	Leader   bool       `json:"leader,omitempty"`
	Last     [2]uint64  `json:"last"`
	Commit   uint64     `json:"commit"`
	Members  [][]uint64 `json:"members,omitempty"`
	From     uint64     `json:"from,omitempty"`
	Entries  [][3]any   `json:"entries,omitempty"`
	Snapshot uint64     `json:"snapshot,omitempty"`
	out      io.Writer
}

// NewEmitter writes what a server starts with: before raft.StartNode or raft.RestartNode.
func NewEmitter(out io.Writer, id uint64, storage raft.Storage, restart bool) *Emitter {
	state, members, _ := storage.InitialState()
	index, _ := storage.LastIndex()
	term, _ := storage.Term(index)
	e := &Emitter{Node: id, Restart: restart, Last: [2]uint64{index, term}, out: out}
	e.setHardState(state)
	e.setMembers(members)
	json.NewEncoder(out).Encode(e)
	e.Restart = false
	return e
}

// Saved is called with each Ready, after it is saved and before its messages are sent.
func (e *Emitter) Saved(rd raft.Ready) {
	e.From, e.Entries, e.Snapshot = 0, nil, 0
	if !raft.IsEmptySnap(rd.Snapshot) {
		e.Last = raftpbPosition(rd.Snapshot.Metadata)
		e.Snapshot = e.Last[0]
		e.setMembers(rd.Snapshot.Metadata.ConfState)
	}
	if !raft.IsEmptyHardState(rd.HardState) {
		e.setHardState(rd.HardState)
	}
	if rd.SoftState != nil {
		e.Leader = rd.SoftState.RaftState == raft.StateLeader
	}
	for _, entry := range rd.Entries {
		e.Last = raftpbPosition(entry)
		changesMembers := raftpbField[raftpb.EntryType](entry, "Type") != raftpb.EntryNormal
		e.Entries = append(e.Entries, [3]any{e.Last[1], crc32.ChecksumIEEE(entry.Data), changesMembers})
	}
	if len(rd.Entries) > 0 {
		e.From = raftpbPosition(rd.Entries[0])[0]
	}
	json.NewEncoder(e.out).Encode(e)
}

// Changed is called with what ApplyConfChange returns; only where members change.
func (e *Emitter) Changed(members *raftpb.ConfState) { e.setMembers(members) }

func (e *Emitter) setMembers(state any) {
	e.Members = [][]uint64{raftpbField[[]uint64](state, "Voters"), raftpbField[[]uint64](state, "VotersOutgoing")}
}

func (e *Emitter) setHardState(state any) {
	e.Term, e.Vote = raftpbField[uint64](state, "Term"), raftpbField[uint64](state, "Vote")
	e.Commit = raftpbField[uint64](state, "Commit")
}

func raftpbPosition(message any) [2]uint64 {
	return [2]uint64{raftpbField[uint64](message, "Index"), raftpbField[uint64](message, "Term")}
}

// raftpbField reads a field of a message. Both are values in raft 3.6, and pointers that may be nil in 3.7.
func raftpbField[T any](message any, name string) (value T) {
	if fields := reflect.Indirect(reflect.ValueOf(message)); fields.IsValid() {
		if field := reflect.Indirect(fields.FieldByName(name)); field.IsValid() {
			return field.Interface().(T)
		}
	}
	return value
}
