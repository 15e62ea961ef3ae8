// An adapter for the unmodified module github.com/jmsadair/raft, with its default timeouts and its own file storage.
// It takes no snapshots and changes no members.
//
// Messages are calls, as over gRPC. The adapter bootstraps every server, as the library's tests do, although its
// documentation asks for only one.
//
// If becomeFollower clears the vote only when the term rises, the saved run violates no rule. The scenario
// erased-vote shows the loss: a lagging voter refuses the winner's entries, erases its vote, and grants a delayed
// request.
package main

import (
	"io"
	"lockstep"
	"strconv"
	"time"

	"github.com/jmsadair/raft"
	"github.com/jmsadair/raft/logging"
)

func main() {
	lockstep.Serve(lockstep.Traits{
		ElectionTimeoutMs: 600, HeartbeatMs: 50, StickyMs: 300, Transport: "calls", Restart: true,
	}, start)
}

func start(life *lockstep.Life) lockstep.Server {
	name := strconv.Itoa(life.ID)
	log, votes := must(raft.NewLog(life.Dir)), must(raft.NewStateStorage(life.Dir))
	// The library's own transport only encodes configurations here. It never listens or dials.
	network := &transport{Transport: must(raft.NewTransport("127.0.0.1:0")), life: life}
	node := must(raft.NewRaft(name, name, machine{life}, life.Dir,
		raft.WithLog(log), raft.WithStateStorage(votes), raft.WithTransport(network), raft.WithLogLevel(logging.Fatal)))
	// All servers are bootstrapped, as in the library's own tests with crashes.
	if log.LastIndex() == 0 {
		members := map[string]string{}
		for id := 1; id <= life.Servers; id++ {
			members[strconv.Itoa(id)] = strconv.Itoa(id)
		}
		check(node.Bootstrap(members))
	}
	check(node.Start())
	return lockstep.Server{
		State:    func() lockstep.State { return read(node.Status(), votes, log) },
		Handle:   func(_ int, request any) any { return handle(node, request) },
		Describe: describe,
		Propose: func(value int) {
			if node.SubmitOperation([]byte(strconv.Itoa(value)), raft.Replicated, time.Hour).Await().Error() == nil {
				life.Acked(value)
			}
		},
	}
}

func read(status raft.Status, votes raft.StateStorage, log raft.Log) lockstep.State {
	state := lockstep.State{Term: int(status.Term), Leader: status.State == raft.Leader, Commit: int(status.CommitIndex)}
	// The library saves each change of its vote, and has no other accessor for it.
	_, vote, err := votes.State()
	check(err)
	if vote != "" {
		state.Vote = number(vote)
	}
	for index := uint64(1); index <= log.LastIndex(); index++ {
		stored := must(log.GetEntry(index))
		entry := lockstep.Entry{Term: int(stored.Term)}
		if stored.EntryType == raft.OperationEntry {
			entry.Value = number(string(stored.Data))
		}
		state.Log = append(state.Log, entry)
	}
	return state
}

type machine struct{ life *lockstep.Life }

func (m machine) Apply(operation *raft.Operation) any {
	m.life.Applied(int(operation.LogIndex), number(string(operation.Bytes)))
	return nil
}

func (machine) NeedSnapshot(int) bool    { return false }
func (machine) Snapshot(io.Writer) error { return nil }
func (machine) Restore(io.Reader) error  { return nil }

func number(text string) int { return must(strconv.Atoi(text)) }

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
