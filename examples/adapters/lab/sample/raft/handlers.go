package raft

type VoteArgs struct{ Term, Candidate, LastIndex, LastTerm int }

type AppendArgs struct {
	Term, PrevIndex, PrevTerm, Commit int
	Entries                           []Entry
}

type SnapshotArgs struct {
	Term, LastIndex, LastTerm int
	Data                      []byte
}

type Reply struct {
	Term int
	OK   bool
}

func (rf *Raft) RequestVote(args *VoteArgs, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.adopt(args.Term)
	lastTerm := rf.at(rf.lastIndex()).Term
	upToDate := args.LastTerm > lastTerm || args.LastTerm == lastTerm && args.LastIndex >= rf.lastIndex()
	free := rf.votedFor == -1 || rf.votedFor == args.Candidate
	*reply = Reply{rf.currentTerm, args.Term == rf.currentTerm && free && upToDate}
	if reply.OK {
		rf.votedFor = args.Candidate
		rf.persist() // the vote
		rf.resetTimer()
	}
}

// follows reports whether a message comes from the current leader.
func (rf *Raft) follows(term int, reply *Reply) bool {
	rf.adopt(term)
	reply.Term = rf.currentTerm
	if term == rf.currentTerm {
		rf.resetTimer()
	}
	return term == rf.currentTerm
}

func (rf *Raft) AppendEntries(args *AppendArgs, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if !rf.follows(args.Term, reply) || args.PrevIndex >= rf.snapshotIndex && !rf.has(args.PrevIndex, args.PrevTerm) {
		return
	}
	for n, entry := range args.Entries {
		if index := args.PrevIndex + 1 + n; index > rf.snapshotIndex && !rf.has(index, entry.Term) {
			rf.log = append(rf.log[:index-rf.snapshotIndex], args.Entries[n:]...)
			rf.persist()
			break
		}
	}
	if last := args.PrevIndex + len(args.Entries); last < args.Commit {
		rf.commit(last)
	} else {
		rf.commit(args.Commit)
	}
	reply.OK = true
}

func (rf *Raft) InstallSnapshot(args *SnapshotArgs, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.follows(args.Term, reply) && args.LastIndex > rf.commitIndex {
		rf.compact(args.LastIndex, args.LastTerm, args.Data)
		rf.commit(args.LastIndex)
	}
}
