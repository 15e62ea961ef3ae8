package main

import (
	"errors"
	"fmt"
	"lockstep"

	"github.com/jmsadair/raft"
)

// transport replaces the library's unary gRPC calls, which run concurrently and have no deadline.
type transport struct {
	raft.Transport
	life *lockstep.Life
}

func (*transport) Run() error { return nil }

func (t *transport) SendRequestVote(to string, request raft.RequestVoteRequest) (raft.RequestVoteResponse, error) {
	return call[raft.RequestVoteResponse](t.life, to, request)
}

func (t *transport) SendAppendEntries(
	to string, request raft.AppendEntriesRequest,
) (raft.AppendEntriesResponse, error) {
	// The receiver writes its file offset into each entry, so it needs copies.
	var copies []*raft.LogEntry
	for _, entry := range request.Entries {
		copies = append(copies, raft.NewLogEntry(entry.Index, entry.Term, entry.Data, entry.EntryType))
	}
	request.Entries = copies
	return call[raft.AppendEntriesResponse](t.life, to, request)
}

func call[Reply any](life *lockstep.Life, to string, request any) (reply Reply, err error) {
	if received, ok := life.Call(number(to), request); ok {
		return received.(Reply), nil
	}
	return reply, errors.New("the call failed")
}

func handle(node *raft.Raft, request any) any {
	if vote, ok := request.(raft.RequestVoteRequest); ok {
		var reply raft.RequestVoteResponse
		check(node.RequestVote(&vote, &reply))
		return reply
	}
	entries := request.(raft.AppendEntriesRequest)
	var reply raft.AppendEntriesResponse
	check(node.AppendEntries(&entries, &reply))
	return reply
}

func describe(message any) string {
	switch m := message.(type) {
	case raft.RequestVoteRequest:
		kind := "RequestVote"
		if m.Prevote {
			kind = "PreVote"
		}
		return fmt.Sprintf("%s term %d last %d/%d", kind, m.Term, m.LastLogIndex, m.LastLogTerm)
	case raft.RequestVoteResponse:
		return fmt.Sprintf("VoteReply term %d granted %t", m.Term, m.VoteGranted)
	case raft.AppendEntriesRequest:
		return fmt.Sprintf("AppendEntries term %d prev %d/%d +%d commit %d",
			m.Term, m.PrevLogIndex, m.PrevLogTerm, len(m.Entries), m.LeaderCommit)
	case raft.AppendEntriesResponse:
		return fmt.Sprintf("AppendReply term %d success %t", m.Term, m.Success)
	}
	return fmt.Sprintf("%T", message)
}
