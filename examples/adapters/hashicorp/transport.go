package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"lockstep"
	"strconv"

	"github.com/hashicorp/raft"
)

// transport is a raft.Transport without pipelining and without the fast path for heartbeats.
type transport struct {
	life  *lockstep.Life
	inbox chan raft.RPC
}

type request struct {
	command  any
	snapshot []byte
}

func call[Request, Response any](t transport, to raft.ServerID, req *Request, resp *Response, snapshot []byte) error {
	copied := *req // the library reuses its requests
	reply, ok := t.life.Call(number(to), request{&copied, snapshot})
	if !ok {
		return errors.New("the call was lost")
	}
	result := reply.(raft.RPCResponse)
	if result.Error == nil {
		*resp = *result.Response.(*Response)
	}
	return result.Error
}

func (t transport) handle(_ int, message any) any {
	req, reply := message.(request), make(chan raft.RPCResponse, 1)
	t.inbox <- raft.RPC{Command: req.command, Reader: bytes.NewReader(req.snapshot), RespChan: reply}
	return <-reply
}

func (t transport) AppendEntries(to raft.ServerID, _ raft.ServerAddress,
	req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	return call(t, to, req, resp, nil)
}

func (t transport) RequestVote(to raft.ServerID, _ raft.ServerAddress,
	req *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	return call(t, to, req, resp, nil)
}

func (t transport) RequestPreVote(to raft.ServerID, _ raft.ServerAddress,
	req *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return call(t, to, req, resp, nil)
}

func (t transport) InstallSnapshot(to raft.ServerID, _ raft.ServerAddress,
	req *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	return call(t, to, req, resp, must(io.ReadAll(data)))
}

func (t transport) TimeoutNow(to raft.ServerID, _ raft.ServerAddress,
	req *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	return call(t, to, req, resp, nil)
}

func (transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (t transport) Consumer() <-chan raft.RPC     { return t.inbox }
func (t transport) LocalAddr() raft.ServerAddress { return raft.ServerAddress(strconv.Itoa(t.life.ID)) }

func (transport) EncodePeer(_ raft.ServerID, address raft.ServerAddress) []byte {
	return []byte(address)
}
func (transport) DecodePeer(address []byte) raft.ServerAddress { return raft.ServerAddress(address) }
func (transport) SetHeartbeatHandler(func(raft.RPC))           {}

func describe(message any) string {
	switch m := message.(type) {
	case request:
		return describe(m.command)
	case raft.RPCResponse:
		return describe(m.Response)
	case *raft.AppendEntriesRequest:
		return fmt.Sprintf("AppendEntries term %d prev %d/%d +%d commit %d",
			m.Term, m.PrevLogEntry, m.PrevLogTerm, len(m.Entries), m.LeaderCommitIndex)
	case *raft.RequestVoteRequest:
		return fmt.Sprintf("RequestVote term %d last %d/%d", m.Term, m.LastLogIndex, m.LastLogTerm)
	case *raft.RequestPreVoteRequest:
		return fmt.Sprintf("RequestPreVote term %d last %d/%d", m.Term, m.LastLogIndex, m.LastLogTerm)
	case *raft.InstallSnapshotRequest:
		return fmt.Sprintf("InstallSnapshot term %d last %d/%d", m.Term, m.LastLogIndex, m.LastLogTerm)
	case *raft.TimeoutNowRequest:
		return "TimeoutNow"
	case *raft.TimeoutNowResponse:
		return "TimeoutNow reply"
	case *raft.AppendEntriesResponse:
		return fmt.Sprintf("AppendEntries reply term %d success %t", m.Term, m.Success)
	case *raft.RequestVoteResponse:
		return fmt.Sprintf("RequestVote reply term %d granted %t", m.Term, m.Granted)
	case *raft.RequestPreVoteResponse:
		return fmt.Sprintf("RequestPreVote reply term %d granted %t", m.Term, m.Granted)
	case *raft.InstallSnapshotResponse:
		return fmt.Sprintf("InstallSnapshot reply term %d success %t", m.Term, m.Success)
	}
	return fmt.Sprintf("%T", message)
}
