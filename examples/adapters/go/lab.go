package lockstep

import (
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"slices"
	"sync"
)

// Lab is the adapter for the Raft of MIT 6.824 and 6.5840. It uses reflection, because the skeleton's import paths and
// types differ from year to year.
type Lab struct {
	Make              any  // The function Make.
	State             any  // A func(*Raft) LabState. It runs while the server is blocked, and must not lock.
	ElectionTimeoutMs int  // The longest election timeout. It is measured if it is 0.
	HeartbeatMs       int  // The heartbeat interval. It is measured if it is 0.
	NoRestarts        bool // True to crash no server, even though the Raft persists some state.
}

// LabState is the state of one server. Indexes count from the start of the whole log.
type LabState struct {
	Term          int
	VotedFor      int // An index into peers, or -1.
	Leader        bool
	CommitIndex   int
	SnapshotIndex int // The index and term of the last entry that the snapshot replaces, or 0 and 0.
	SnapshotTerm  int
	Log           []Entry // The entries from SnapshotIndex+1 on, without a placeholder entry.
}

// Serve speaks the adapter protocol until standard input ends, and then exits. The program's argument is the JSON of a
// measurement. Without an argument, the program takes that measurement.
func (lab Lab) Serve() {
	makeType, stateType := reflect.TypeOf(lab.Make), reflect.TypeOf(lab.State)
	switch {
	case lab.ElectionTimeoutMs < 0 || lab.HeartbeatMs < 0:
		giveUp("lockstep.Lab needs a positive ElectionTimeoutMs and HeartbeatMs")
	case !isFunction(makeType, 4):
		giveUp("lockstep.Lab needs Make: a func(peers, me, persister, applyCh) that returns the Raft")
	case !isFunction(stateType, 1) || stateType.Out(0) != reflect.TypeFor[LabState]():
		giveUp("lockstep.Lab needs State: a func(*Raft) lockstep.LabState")
	}
	if len(os.Args) < 2 {
		asTest(lab.measure)
	}
	traits := Traits{Transport: "calls"}
	if err := json.Unmarshal([]byte(os.Args[1]), &traits); err != nil {
		giveUp("the argument is no measurement: %v", err)
	}
	Serve(traits, func(life *Life) Server { return lab.start(life, traits.ElectionTimeoutMs) })
}

func isFunction(candidate reflect.Type, parameters int) bool {
	return candidate != nil && candidate.Kind() == reflect.Func && candidate.NumIn() == parameters &&
		candidate.NumOut() == 1
}

// labService is the service on top of a lab's Raft. Its state, and so its snapshot, is the list of applied commands.
type labService struct {
	life      *Life
	pace      *pace
	raft      reflect.Value
	commands  []any
	covered   int      // The number of commands in the latest snapshot.
	installed int      // The index of the latest snapshot from applyCh.
	setBack   bool     // Whether that snapshot was older than the applied commands.
	proposed  sync.Map // The values that this server accepted as the leader.
}

type labPersister interface {
	ReadRaftState() []byte
	ReadSnapshot() []byte
}

// start makes a server. In runs with an even seed, its service is busy for up to busyMs at a time.
func (lab Lab) start(life *Life, busyMs int) Server {
	makeRaft := reflect.ValueOf(lab.Make)
	parameter := makeRaft.Type().In
	// A crashed server is frozen, so its successor can share the persister, and Kill is never needed.
	if life.Disk["persister"] == nil {
		life.Disk["persister"] = reflect.New(parameter(2).Elem()).Interface()
	}
	persister := life.Disk["persister"].(labPersister)
	service := &labService{life: life, pace: newPace(life)}
	if snapshot := persister.ReadSnapshot(); len(snapshot) > 0 {
		service.restore(snapshot)
	}
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, parameter(3).Elem()), 0)
	go service.receive(applyCh)
	peers := labPeers(parameter(0), life, service.handle)
	made := makeRaft.Call([]reflect.Value{peers, reflect.ValueOf(life.ID - 1), reflect.ValueOf(persister), applyCh})
	service.raft = reflect.ValueOf(made[0].Interface())
	raft, complete := made[0].Interface().(interface{ Start(any) (int, int, bool) })
	if !complete {
		giveUp("the result of Make lacks the skeleton's method Start")
	}
	// Until 2020, each solution has its own interface for snapshots.
	compactor, compacts := raft.(interface{ Snapshot(int, []byte) })
	for _, name := range []string{"SnapshotValid", "Snapshot", "SnapshotIndex", "SnapshotTerm"} {
		_, exists := parameter(3).Elem().FieldByName(name)
		compacts = compacts && exists
	}
	if life.Seed%2 == 0 && busyMs > 0 {
		go service.pace.alternate(busyMs)
	}
	return Server{
		State: func() State {
			state := reflect.ValueOf(lab.State).Call([]reflect.Value{service.raft})[0].Interface().(LabState).onWire()
			useLogIndexes(life.applied, state)
			return state
		},
		Handle:   service.handle,
		Describe: func(message any) string { return message.(labMessage).text },
		Propose: func(value int) {
			if _, _, isLeader := raft.Start(value); isLeader {
				service.proposed.Store(value, nil)
			}
		},
		Compact: func() {
			if compacts && len(service.commands) > service.covered {
				service.covered = len(service.commands)
				snapshot, _ := json.Marshal(service.commands)
				compactor.Snapshot(service.covered, snapshot)
			}
		},
	}
}

func (lab LabState) onWire() State {
	state := State{Term: lab.Term, Vote: max(0, lab.VotedFor+1), Leader: lab.Leader, Commit: lab.CommitIndex}
	state.Snapshot = [2]int{lab.SnapshotIndex, lab.SnapshotTerm}
	if lab.SnapshotIndex == 0 {
		state.Snapshot[1] = 0 // Placeholder entries often have the term -1.
	}
	for _, entry := range lab.Log {
		state.Log = append(state.Log, Entry{entry.Term, proposedValue(entry.Value)})
	}
	return state
}

// useLogIndexes corrects the indexes of a Raft that hides its no-ops from the service, and so has smaller values of
// CommandIndex than its log has indexes.
func useLogIndexes(applied [][2]any, state State) {
	for n, pair := range applied {
		at := slices.IndexFunc(state.Log, func(entry Entry) bool { return entry.Value == pair[1] })
		if pair[1] != nil && at >= 0 {
			applied[n][0] = max(pair[0].(int), state.Snapshot[0]+1+at)
		}
	}
}

// proposedValue returns nil for a command that the driver cannot have proposed, such as a no-op.
func proposedValue(command any) any {
	if value, isInt := command.(int); isInt && value > 0 {
		return value
	}
	return nil
}

func (service *labService) handle(_ int, request any) any {
	return request.(labMessage).dispatch(service.raft)
}

// receive reads applyCh. It makes the checks that the course's tester makes.
func (service *labService) receive(applyCh reflect.Value) {
	for applyMsg := range service.pace.messages(applyCh) {
		field := applyMsg.FieldByName
		if valid := field("SnapshotValid"); valid.IsValid() && valid.Bool() {
			service.install(int(field("SnapshotTerm").Int()), int(field("SnapshotIndex").Int()), field("Snapshot").Bytes())
		} else if field("CommandValid").Bool() {
			service.apply(int(field("CommandIndex").Int()), proposedValue(field("Command").Interface()))
		}
	}
}

func (service *labService) apply(index int, value any) {
	if next := len(service.commands) + 1; index != next {
		cause := ""
		if index <= service.installed {
			cause = fmt.Sprintf(": the snapshot of index %d has overtaken the entry", service.installed)
		} else if service.setBack && next == service.installed+1 {
			cause = fmt.Sprintf(": the late snapshot of index %d has set the service back", service.installed)
		}
		fail("applyCh delivers index %d, but the service expects index %d%s", index, next, cause)
	}
	service.commands = append(service.commands, value)
	service.life.Applied(index, value)
	if _, waiting := service.proposed.LoadAndDelete(value); waiting {
		service.life.Acked(value.(int))
	}
}

func (service *labService) install(term, index int, snapshot []byte) {
	// Until 2022, the service calls CondInstallSnapshot first, unless Make delivers the snapshot. The persister shows
	// the year, because a later Raft may have a CondInstallSnapshot that its tester never calls.
	_, until2022 := service.life.Disk["persister"].(interface{ SaveStateAndSnapshot(state, snapshot []byte) })
	if until2022 && service.raft.IsValid() {
		raft, asks := service.raft.Interface().(interface{ CondInstallSnapshot(int, int, []byte) bool })
		if asks && !raft.CondInstallSnapshot(term, index, snapshot) {
			return
		}
	}
	service.setBack = index < len(service.commands)
	service.restore(snapshot)
	service.installed = index
	if service.covered != index {
		fail("applyCh delivers the snapshot of index %d with SnapshotIndex %d", service.covered, index)
	}
}

func (service *labService) restore(snapshot []byte) {
	service.commands = nil
	if json.Unmarshal(snapshot, &service.commands) != nil {
		fail("the service receives a snapshot of %d bytes that it has not written", len(snapshot))
	}
	service.covered = len(service.commands)
}

// fail ends the run. The last line of its output becomes the finding.
func fail(format string, values ...any) {
	fmt.Fprintf(os.Stderr, "\n"+format+"\n", values...)
	os.Exit(exitFailed)
}
