//go:build lockstep

package raft

import (
	"testing"

	"sample/lockstep"
)

func TestMain(*testing.M) {
	lockstep.Lab{
		Make:              Make,
		ElectionTimeoutMs: 600,
		HeartbeatMs:       100,
		State: func(rf *Raft) lockstep.LabState {
			state := lockstep.LabState{
				Term:          rf.currentTerm,
				VotedFor:      rf.votedFor,
				Leader:        rf.leader,
				CommitIndex:   rf.commitIndex,
				SnapshotIndex: rf.snapshotIndex,
				SnapshotTerm:  rf.log[0].Term,
			}
			for _, entry := range rf.log[1:] {
				state.Log = append(state.Log, lockstep.Entry{Term: entry.Term, Value: entry.Command})
			}
			return state
		},
	}.Serve()
}
