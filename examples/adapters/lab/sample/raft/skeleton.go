package raft

// ApplyMsg stands in for the course's message to the service.
type ApplyMsg struct {
	CommandValid, SnapshotValid               bool
	CommandIndex, SnapshotIndex, SnapshotTerm int
	Command                                   interface{}
	Snapshot                                  []byte
}

// Persister stands in for the course's disk.
type Persister struct{ state, snapshot []byte }

func (disk *Persister) Save(state, snapshot []byte) { disk.state, disk.snapshot = state, snapshot }
func (disk *Persister) ReadRaftState() []byte       { return disk.state }
func (disk *Persister) ReadSnapshot() []byte        { return disk.snapshot }
