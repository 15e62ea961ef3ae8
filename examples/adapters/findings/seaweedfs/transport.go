package main

import (
	"fmt"
	"lockstep"
	"strconv"

	"github.com/seaweedfs/raft"
)

// transport replaces the library's gRPC and HTTP calls, which return nil when they fail.
type transport struct {
	raft.Transporter // The methods for snapshots are never called.
	life             *lockstep.Life
}

func (t transport) SendVoteRequest(
	_ raft.Server, to *raft.Peer, request *raft.RequestVoteRequest,
) *raft.RequestVoteResponse {
	return call[raft.RequestVoteResponse](t.life, to, request)
}

func (t transport) SendAppendEntriesRequest(
	_ raft.Server, to *raft.Peer, request *raft.AppendEntriesRequest,
) *raft.AppendEntriesResponse {
	return call[raft.AppendEntriesResponse](t.life, to, request)
}

func call[Reply any](life *lockstep.Life, to *raft.Peer, request any) *Reply {
	if reply, ok := life.Call(must(strconv.Atoi(to.Name)), request); ok {
		return reply.(*Reply)
	}
	return nil
}

func handle(node raft.Server, request any) any {
	if vote, ok := request.(*raft.RequestVoteRequest); ok {
		return node.RequestVote(vote)
	}
	return node.AppendEntries(request.(*raft.AppendEntriesRequest))
}

func describe(message any) string {
	switch m := message.(type) {
	case *raft.RequestVoteRequest:
		kind := "RequestVote"
		if m.Prevote {
			kind = "PreVote"
		}
		return fmt.Sprintf("%s term %d last %d/%d", kind, m.Term, m.LastLogIndex, m.LastLogTerm)
	case *raft.RequestVoteResponse:
		return fmt.Sprintf("VoteReply term %d granted %t", m.Term, m.VoteGranted)
	case *raft.AppendEntriesRequest:
		return fmt.Sprintf("AppendEntries term %d prev %d/%d +%d commit %d",
			m.Term, m.PrevLogIndex, m.PrevLogTerm, len(m.Entries), m.CommitIndex)
	case *raft.AppendEntriesResponse:
		return fmt.Sprintf("AppendReply term %d success %t", m.Term(), m.Success())
	}
	return fmt.Sprintf("%T", message)
}
