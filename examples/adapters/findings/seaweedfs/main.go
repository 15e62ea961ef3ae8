// An adapter for the unmodified module github.com/seaweedfs/raft, with its default timeouts and its own file storage.
// It takes no snapshots and changes no members.
//
// Messages are calls, as over gRPC and HTTP. A run begins when every server has the first server's join entry. The
// library has threads, so a new finding may not replay; the saved runs do. Most searches need --ignore Stuck to get
// past the deadlock. Adding the 9 bytes clears corrupt-log.json, and comparing indexes only for equal terms clears
// no-leader.json.
//
// To see the corruption without Lockstep, call AppendEntries with two entries, replace the second in a later term,
// Stop, and start a server on the same directory: open silently discards the file from the first undecodable record.
package main

import (
	"encoding/json"
	"lockstep"
	"strconv"

	"github.com/seaweedfs/raft"
	"github.com/seaweedfs/raft/protobuf"
)

func main() {
	raft.RegisterCommand(&write{})
	lockstep.Serve(lockstep.Traits{
		ElectionTimeoutMs: 300, HeartbeatMs: 50, StickyMs: 150, Transport: "calls", Restart: true,
	}, start)
}

// write is the command for a proposed value.
type write struct{ Value int }

func (*write) CommandName() string { return "write" }

func (w *write) Apply(context raft.Context) (any, error) {
	context.Server().Context().(*lockstep.Life).Applied(int(context.CommitIndex()), w.Value)
	return nil, nil
}

func start(life *lockstep.Life) lockstep.Server {
	name := strconv.Itoa(life.ID)
	node := must(raft.NewServer(name, life.Dir, transport{life: life}, nil, life, name))
	check(node.Start())
	for id := 1; id <= life.Servers; id++ {
		check(node.AddPeer(strconv.Itoa(id), strconv.Itoa(id)))
	}
	if life.Disk["joined"] == nil {
		life.Disk["joined"] = true
		join(node)
	}
	return lockstep.Server{
		State:    func() lockstep.State { return read(node) },
		Handle:   func(_ int, request any) any { return handle(node, request) },
		Describe: describe,
		Propose: func(value int) {
			if _, err := node.Do(&write{value}); err == nil {
				life.Acked(value)
			}
		},
	}
}

// join gives a new server the first entry of every cluster. A server with an empty log starts no election: the library
// lets one server join itself, lead term 0 without votes, and replicate that entry. A run begins after that point.
func join(node raft.Server) {
	command := &raft.DefaultJoinCommand{Name: "1", ConnectionString: "1"}
	entry := &protobuf.LogEntry{Index: 1, CommandName: command.CommandName(), Command: must(json.Marshal(command))}
	if !node.AppendEntries(&raft.AppendEntriesRequest{Entries: []*protobuf.LogEntry{entry}}).Success() {
		panic("the server refuses its first entry")
	}
}

func read(node raft.Server) lockstep.State {
	state := lockstep.State{Term: int(node.Term()), Leader: node.State() == raft.Leader, Commit: int(node.CommitIndex())}
	if vote := node.VotedFor(); vote != "" {
		state.Vote = must(strconv.Atoi(vote))
	}
	for _, stored := range node.LogEntries() {
		entry := lockstep.Entry{Term: int(stored.Term())}
		var command write
		// An entry that a corrupt log file has garbled has no value.
		if stored.CommandName() == command.CommandName() && json.Unmarshal(stored.Command(), &command) == nil {
			entry.Value = command.Value
		}
		state.Log = append(state.Log, entry)
	}
	return state
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
