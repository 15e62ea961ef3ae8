// Code generated from examples/adapters/go by scripts/labAdapter.ts. DO NOT EDIT.

// The next line allows a recent language version in this file, whatever the lab's go.mod says.
//go:build go1.25

// Package lockstep connects the Raft of MIT 6.824 and 6.5840 to `lockstep drive`. Copy this file to
// ./src/lockstep/lockstep.go in your lab, and follow docs/how-to/drive-your-lab.md.
package lockstep

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"
)

// Lab is the adapter for the Raft of MIT 6.824 and 6.5840. It uses reflection, because the skeleton's import paths and
// types differ from year to year.
type Lab struct {
	Make              any  // The function Make.
	State             any  // A func(*Raft) LabState. It runs while the server is at rest, and must not lock.
	ElectionTimeoutMs int  // The longest election timeout.
	HeartbeatMs       int  // The heartbeat interval.
	NoRestarts        bool // True for a Raft that does not persist its state yet.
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

// Serve speaks the adapter protocol until standard input ends, and then exits.
func (lab Lab) Serve() {
	makeType, stateType := reflect.TypeOf(lab.Make), reflect.TypeOf(lab.State)
	switch {
	case lab.ElectionTimeoutMs <= 0 || lab.HeartbeatMs <= 0:
		giveUp("lockstep.Lab needs a positive ElectionTimeoutMs and HeartbeatMs")
	case !isFunction(makeType, 4):
		giveUp("lockstep.Lab needs Make: a func(peers, me, persister, applyCh) that returns the Raft")
	case !isFunction(stateType, 1) || stateType.Out(0) != reflect.TypeFor[LabState]():
		giveUp("lockstep.Lab needs State: a func(*Raft) lockstep.LabState")
	}
	traits := Traits{ElectionTimeoutMs: lab.ElectionTimeoutMs, HeartbeatMs: lab.HeartbeatMs, Transport: "calls"}
	traits.Restart, traits.Compact = !lab.NoRestarts, true
	Serve(traits, lab.start)
}

func isFunction(candidate reflect.Type, parameters int) bool {
	return candidate != nil && candidate.Kind() == reflect.Func && candidate.NumIn() == parameters &&
		candidate.NumOut() == 1
}

// labService is the service on top of a lab's Raft. Its state, and so its snapshot, is the list of applied commands.
type labService struct {
	life     *Life
	raft     reflect.Value
	commands []any
	covered  int      // The number of commands in the latest snapshot.
	proposed sync.Map // The values that this server accepted as the leader.
}

type labRaft interface {
	Start(command any) (index, term int, isLeader bool)
	Snapshot(index int, snapshot []byte)
}

func (lab Lab) start(life *Life) Server {
	makeRaft := reflect.ValueOf(lab.Make)
	parameter := makeRaft.Type().In
	// A crashed server is frozen, so its successor can share the persister, and Kill is never needed.
	if life.Disk["persister"] == nil {
		life.Disk["persister"] = reflect.New(parameter(2).Elem()).Interface()
	}
	persister := life.Disk["persister"].(interface{ ReadSnapshot() []byte })
	service := &labService{life: life}
	if snapshot := persister.ReadSnapshot(); len(snapshot) > 0 {
		service.restore(snapshot)
	}
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, parameter(3).Elem()), 0)
	go service.receive(applyCh)
	peers := labPeers(parameter(0), life, service.handle)
	made := makeRaft.Call([]reflect.Value{peers, reflect.ValueOf(life.ID - 1), reflect.ValueOf(persister), applyCh})
	service.raft = reflect.ValueOf(made[0].Interface())
	raft, complete := made[0].Interface().(labRaft)
	if !complete {
		giveUp("the result of Make lacks the skeleton's method Start or Snapshot")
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
			if len(service.commands) > service.covered {
				service.covered = len(service.commands)
				snapshot, _ := json.Marshal(service.commands)
				raft.Snapshot(service.covered, snapshot)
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
	for applyMsg := range applyCh.Seq() {
		field := applyMsg.FieldByName
		if field("SnapshotValid").Bool() {
			service.install(int(field("SnapshotTerm").Int()), int(field("SnapshotIndex").Int()), field("Snapshot").Bytes())
		} else if field("CommandValid").Bool() {
			service.apply(int(field("CommandIndex").Int()), proposedValue(field("Command").Interface()))
		}
	}
}

func (service *labService) apply(index int, value any) {
	if next := len(service.commands) + 1; index != next {
		fail("applyCh delivers index %d, but the service expects index %d", index, next)
	}
	service.commands = append(service.commands, value)
	service.life.Applied(index, value)
	if _, waiting := service.proposed.LoadAndDelete(value); waiting {
		service.life.Acked(value.(int))
	}
}

func (service *labService) install(term, index int, snapshot []byte) {
	// Until 2022, the service asks for permission first, unless Make itself delivers the snapshot. The persister tells
	// the year, because a later Raft may have a CondInstallSnapshot that its tester never calls.
	_, until2022 := service.life.Disk["persister"].(interface{ SaveStateAndSnapshot(state, snapshot []byte) })
	if until2022 && service.raft.IsValid() {
		raft, asks := service.raft.Interface().(interface{ CondInstallSnapshot(int, int, []byte) bool })
		if asks && !raft.CondInstallSnapshot(term, index, snapshot) {
			return
		}
	}
	service.restore(snapshot)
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

// labMessage is a request or a reply of the course's labrpc.
type labMessage struct {
	method  string
	args    reflect.Value
	encoded []byte
	text    string
}

// labPeers makes the slice of *labrpc.ClientEnd for Make. ClientEnd.Call writes each request to a private channel, which
// labrpc's network would read. The adapter reads that channel instead, so labrpc stays unchanged.
func labPeers(sliceType reflect.Type, life *Life, handle func(from int, request any) any) reflect.Value {
	peers := reflect.MakeSlice(sliceType, life.Servers, life.Servers)
	for peer := range life.Servers {
		end := reflect.New(sliceType.Elem().Elem())
		requests := privateField(end, "ch")
		requests.Set(reflect.MakeChan(requests.Type(), 0))
		peers.Index(peer).Set(end)
		call := func(request any) (any, bool) {
			if peer+1 == life.ID {
				return handle(life.ID, request), true
			}
			return life.Call(peer+1, request)
		}
		go func() {
			for received := range requests.Seq() {
				reqMsg := reflect.New(received.Type())
				reqMsg.Elem().Set(received)
				go forward(reqMsg, call)
			}
		}()
	}
	return peers
}

func forward(reqMsg reflect.Value, call func(request any) (reply any, ok bool)) {
	_, method, _ := strings.Cut(privateField(reqMsg, "svcMeth").String(), ".")
	args := reflect.New(privateField(reqMsg, "argsType").Interface().(reflect.Type))
	// Like labrpc, the adapter ignores errors of gob.
	gob.NewDecoder(bytes.NewReader(privateField(reqMsg, "args").Bytes())).DecodeValue(args)
	replyCh := privateField(reqMsg, "replyCh")
	replyMsg := reflect.New(replyCh.Type().Elem())
	if reply, ok := call(labMessage{method: method, args: args.Elem(), text: method + " " + summary(args)}); ok {
		privateField(replyMsg, "ok").SetBool(true)
		privateField(replyMsg, "reply").SetBytes(reply.(labMessage).encoded)
	}
	replyCh.Send(replyMsg.Elem())
}

func (request labMessage) dispatch(raft reflect.Value) labMessage {
	handler := raft.MethodByName(request.method)
	if !handler.IsValid() {
		giveUp("a peer calls %s, but %v has no such method", request.method, raft.Type())
	}
	reply := reflect.New(handler.Type().In(1).Elem())
	handler.Call([]reflect.Value{request.args, reply})
	var encoded bytes.Buffer
	gob.NewEncoder(&encoded).EncodeValue(reply)
	return labMessage{encoded: encoded.Bytes(), text: request.method + " reply " + summary(reply)}
}

func privateField(pointer reflect.Value, name string) reflect.Value {
	field := pointer.Elem().FieldByName(name)
	if !field.IsValid() {
		giveUp("%v has no field %s: the adapter needs the labrpc of 2022 to 2025", pointer.Type().Elem(), name)
	}
	return reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem()
}

// summary prints a message with its field names, and with only the length of each slice.
func summary(value reflect.Value) string {
	switch value.Kind() {
	case reflect.Invalid:
		return "nil"
	case reflect.Pointer, reflect.Interface:
		return summary(value.Elem())
	case reflect.Slice, reflect.Map:
		return fmt.Sprintf("[%d]", value.Len())
	case reflect.Struct:
		var fields []string
		for n := range value.NumField() {
			if field := value.Type().Field(n); field.IsExported() {
				fields = append(fields, field.Name+":"+summary(value.Field(n)))
			}
		}
		return "{" + strings.Join(fields, " ") + "}"
	}
	return fmt.Sprint(value)
}

// patience is the real time that a server may take for one step.
const patience = 8 * time.Second

// Life is one server from a start until the next crash. A crash freezes its goroutines forever, so no shutdown code
// runs and the next life finds exactly what was saved.
type Life struct {
	ID      int            // The server's number, from 1 to Servers.
	Servers int            // The size of the cluster.
	Seed    int64          // The seed of the run, which math/rand also has.
	Dir     string         // The server's directory. It is empty at the first start, and survives crashes.
	Disk    map[string]any // Storage in memory that survives crashes.

	server Server
	now    time.Time
	work   chan func() // The channels are made outside the bubble, so its clock stands still while it waits on them.
	done   chan struct{}

	mutex    sync.Mutex
	sent     []*message
	applied  [][2]any
	acked    []int
	handling map[*message]bool // The calls that this server has received and not answered.
	orphans  []*message        // This server's calls whose receiver crashed before it answered.
}

type message struct {
	id      int
	from    *Life
	to      int
	body    any
	text    string
	result  chan *message // A call waits here for its reply, or for nil.
	replyTo *message
}

// Call sends a request and blocks until the reply arrives or the driver loses either message. The request and the reply
// are passed by reference, so the adapter must copy whatever the library changes later.
func (life *Life) Call(to int, request any) (reply any, ok bool) {
	call := &message{to: to, body: request, result: make(chan *message, 1)}
	life.post(call)
	if answer := <-call.result; answer != nil {
		return answer.body, true
	}
	return nil, false
}

// Send sends a datagram, which has no reply.
func (life *Life) Send(to int, body any) { life.post(&message{to: to, body: body}) }

// Applied reports that the state machine received an entry. The value is the proposed number or nil.
func (life *Life) Applied(index int, value any) {
	life.locked(func() { life.applied = append(life.applied, [2]any{index, value}) })
}

// Acked reports that the proposer of a value was told that it is committed.
func (life *Life) Acked(value int) { life.locked(func() { life.acked = append(life.acked, value) }) }

func (life *Life) post(sent *message) {
	sent.from = life
	life.locked(func() { life.sent = append(life.sent, sent) })
}

func (life *Life) locked(change func()) {
	life.mutex.Lock()
	defer life.mutex.Unlock()
	change()
}

func (life *Life) handle(request *message) {
	if request.result == nil {
		life.server.Handle(request.from.ID, request.body)
		return
	}
	life.locked(func() { life.handling[request] = true })
	reply := life.server.Handle(request.from.ID, request.body)
	life.locked(func() { delete(life.handling, request) })
	life.post(&message{to: request.from.ID, body: reply, replyTo: request})
}

// begin creates the bubble, and sets its clock to a time after the previous life.
func (life *Life) begin(t *testing.T, after time.Time) {
	life.work, life.done, life.handling = make(chan func()), make(chan struct{}), map[*message]bool{}
	go synctest.Test(t, func(*testing.T) {
		time.Sleep(max(0, time.Until(after)) + time.Second + time.Duration(life.Seed%1000*10+int64(life.ID)))
		for action := range life.work {
			action()
			synctest.Wait()
			life.now = time.Now()
			life.done <- struct{}{}
		}
	})
}

// do runs an action in the bubble, and waits until all of the server's goroutines are blocked.
func (life *Life) do(action func()) {
	watchdog := time.AfterFunc(patience, func() {
		giveUp("%s\nserver %d does not come to rest: a goroutine above spins, or waits for a mutex whose holder "+
			"sleeps, calls a peer or is deadlocked", busyGoroutines(), life.ID)
	})
	life.work <- action
	<-life.done
	watchdog.Stop()
}

func busyGoroutines() string {
	dump := make([]byte, 1<<24)
	var busy []string
	for _, stack := range strings.Split(string(dump[:runtime.Stack(dump, true)]), "\n\n") {
		header, _, _ := strings.Cut(stack, "\n")
		ours := strings.Contains(stack, "testing/synctest.")
		if strings.Contains(header, "synctest bubble") && !strings.Contains(header, "(durable)") && !ours {
			busy = append(busy, sourceLine(stack)+"  "+header)
		}
	}
	return strings.Join(busy[:min(len(busy), 8)], "\n")
}

// giveUp ends the adapter for a reason that is no finding about the library's safety.
func giveUp(format string, values ...any) {
	fmt.Fprintf(os.Stderr, format+"\n", values...)
	os.Exit(exitGaveUp)
}

type request struct {
	Op                                 string
	Servers, Server, Ms, ID, Value, To int
	Seed                               int64
	Keep                               bool
}

// run is one execution of the cluster, from a reset until the next.
type run struct {
	t        *testing.T
	traits   Traits
	start    func(*Life) Server
	dir      string
	reset    request
	lives    map[int]*Life
	inFlight map[int]*message
	lastID   int
}

// MarshalJSON writes the entry as [term, value].
func (entry Entry) MarshalJSON() ([]byte, error) {
	return json.Marshal([2]any{entry.Term, entry.Value})
}

func (r *run) answer(step request) map[string]any {
	if step.Op == "reset" {
		r.reset, r.lives, r.inFlight = step, map[int]*Life{}, map[int]*message{}
		rand.Seed(step.Seed)
		return map[string]any{"traits": r.traits}
	}
	if step.Op == "start" {
		r.restart(step.Server)
	}
	life := r.lives[step.Server]
	if life == nil {
		giveUp("server %d has not been started", step.Server)
	}
	life.do(func() {
		for _, call := range life.orphans {
			call.result <- nil
		}
		life.orphans = nil
		r.perform(life, step)
	})
	var reply map[string]any
	life.do(func() { reply = r.report(life) })
	return reply
}

func (r *run) restart(id int) {
	life := &Life{ID: id, Servers: r.reset.Servers, Seed: r.reset.Seed, Disk: map[string]any{}}
	life.Dir = filepath.Join(r.dir, fmt.Sprint(id))
	if err := os.MkdirAll(life.Dir, 0o700); err != nil {
		giveUp("%v", err)
	}
	var crashed time.Time
	if previous := r.lives[id]; previous != nil {
		life.Disk, crashed = previous.Disk, previous.now
		for call := range previous.handling {
			call.from.orphans = append(call.from.orphans, call)
		}
	}
	r.lives[id] = life
	life.begin(r.t, crashed)
}

func (r *run) perform(life *Life, step request) {
	switch step.Op {
	case "start":
		life.server = r.start(life)
	case "tick":
		time.Sleep(time.Duration(step.Ms) * time.Millisecond)
	case "propose":
		go life.server.Propose(step.Value)
	case "compact":
		go life.server.Compact()
	case "transfer":
		go life.server.Transfer(step.To)
	case "deliver":
		if delivered := r.take(step); delivered.replyTo == nil {
			go life.handle(delivered)
		} else if delivered.replyTo.from == life {
			delivered.replyTo.result <- delivered
		}
	case "lose":
		lost := r.take(step)
		if call := cmp.Or(lost.replyTo, lost); call.result != nil && call.from == life {
			call.result <- nil
		}
	default:
		giveUp("the operation %q is not supported", step.Op)
	}
}

func (r *run) take(step request) *message {
	taken := r.inFlight[step.ID]
	if taken == nil {
		giveUp("message %d is not in flight", step.ID)
	}
	if !step.Keep {
		delete(r.inFlight, step.ID)
	}
	return taken
}

func (r *run) report(life *Life) map[string]any {
	defer func() {
		if cause := recover(); cause != nil {
			giveUp("the adapter cannot read server %d: %v%s", life.ID, cause, panicSite(string(debug.Stack())))
		}
	}()
	state := life.server.State()
	if state.Log == nil {
		state.Log = []Entry{}
	}
	for _, each := range life.sent {
		if life.server.Describe != nil {
			each.text = life.server.Describe(each.body)
		} else {
			each.text = fmt.Sprintf("%T", each.body)
		}
	}
	// Goroutines send in any order. Sorting gives a message the same number when a run is repeated.
	slices.SortStableFunc(life.sent, func(a, b *message) int { return cmp.Or(a.to-b.to, cmp.Compare(a.text, b.text)) })
	var sent []map[string]any
	for _, each := range life.sent {
		r.lastID++
		each.id, r.inFlight[r.lastID] = r.lastID, each
		line := map[string]any{"id": each.id, "to": each.to, "text": each.text}
		if each.replyTo != nil {
			line["replyTo"] = each.replyTo.id
		}
		sent = append(sent, line)
	}
	reply := map[string]any{"state": state, "sent": sent, "applied": life.applied, "acked": life.acked}
	life.sent, life.applied, life.acked = nil, nil, nil
	return reply
}

const (
	runVariable = "LOCKSTEP_RUN_DIRECTORY"
	exitCrashed = 2 // Go's runtime exits with this code after a panic.
	exitGaveUp  = 70
	exitFailed  = 71
)

// wire is the real standard output. Whatever else is written to os.Stdout goes to standard error.
var wire = func() *os.File {
	original := *os.Stdout
	*os.Stdout = *os.Stderr
	return &original
}()

// Serve speaks the adapter protocol until standard input ends, and then exits. It calls start for each life of a server,
// inside that life's bubble.
//
// Each run has its own child process, because Go can neither end the goroutines of a crashed server nor recover from a
// panic in one of the library's goroutines. The parent process reports such a panic as the reply to the step.
func Serve(traits Traits, start func(*Life) Server) {
	dir := os.Getenv(runVariable)
	if dir == "" {
		os.Exit(supervise())
	}
	serveRun := func(t *testing.T) {
		current := &run{t: t, traits: traits, start: start, dir: dir}
		requests, replies := json.NewDecoder(os.Stdin), json.NewEncoder(os.NewFile(3, "replies"))
		for {
			var step request
			if err := requests.Decode(&step); err != nil {
				giveUp("a request cannot be read: %v", err)
			}
			if err := replies.Encode(current.answer(step)); err != nil {
				giveUp("a reply cannot be written: %v", err)
			}
		}
	}
	// Only a test may create a bubble. The adapter has read its own flags by now.
	os.Args = os.Args[:1]
	matchAll := func(string, string) (bool, error) { return true, nil }
	testing.Main(matchAll, []testing.InternalTest{{Name: "Run", F: serveRun}}, nil, nil)
}

func supervise() (exitCode int) {
	var current *child
	defer func() { current.end() }()
	for requests := bufio.NewScanner(os.Stdin); requests.Scan(); {
		var step request
		if json.Unmarshal(requests.Bytes(), &step) != nil || current == nil && step.Op != "reset" {
			fmt.Fprintln(os.Stderr, "this program is an adapter: run it with `lockstep drive -- PROGRAM`")
			return exitGaveUp
		}
		if step.Op == "reset" {
			current.end()
			current = spawn()
		}
		fmt.Fprintln(current.requests, requests.Text())
		reply, err := current.replies.ReadBytes('\n')
		if err != nil {
			current.process.Wait()
			code, cause := current.process.ProcessState.ExitCode(), current.causeOfDeath()
			if code == exitGaveUp {
				return exitGaveUp
			}
			// A signal comes from outside the library, and a limit of synctest is no bug of the library.
			if code < 0 || strings.Contains(cause, "bubble") {
				fmt.Fprintln(os.Stderr, "the adapter cannot continue:", cause)
				return exitGaveUp
			}
			reply, _ = json.Marshal(map[string]string{"error": cause})
			reply = append(reply, '\n')
		}
		wire.Write(reply)
	}
	return 0
}

type child struct {
	process             *exec.Cmd
	dir                 string
	requests, replyPipe *os.File
	replies             *bufio.Reader
	output              []byte // The end of what the process has printed.
}

func spawn() *child {
	check := func(err error) {
		if err != nil {
			giveUp("a run cannot be started: %v", err)
		}
	}
	program, err := os.Executable()
	check(err)
	dir, err := os.MkdirTemp("", "lockstep-run-")
	check(err)
	theirRequests, requests, err := os.Pipe()
	check(err)
	defer theirRequests.Close()
	replies, theirReplies, err := os.Pipe()
	check(err)
	defer theirReplies.Close()
	process := exec.Command(program, os.Args[1:]...)
	spawned := &child{process: process, dir: dir, requests: requests, replyPipe: replies}
	spawned.replies = bufio.NewReader(replies)
	// An old go.mod selects timers that bubbles do not support, and a new one disables rand.Seed.
	process.Env = append(os.Environ(), runVariable+"="+dir, "GOMAXPROCS=1", "GODEBUG=asynctimerchan=0,randseednop=0")
	process.Stdin, process.Stdout, process.Stderr = theirRequests, spawned, spawned
	process.ExtraFiles = []*os.File{theirReplies}
	check(process.Start())
	return spawned
}

func (c *child) Write(text []byte) (int, error) {
	c.output = append(c.output[max(0, len(c.output)-1<<20):], text...)
	os.Stderr.Write(text)
	return len(text), nil
}

func (c *child) end() {
	if c == nil {
		return
	}
	c.process.Process.Kill()
	c.process.Wait()
	c.requests.Close()
	c.replyPipe.Close()
	os.RemoveAll(c.dir)
}

func (c *child) causeOfDeath() string {
	output := strings.TrimSpace(string(c.output))
	lastLine := output[strings.LastIndex(output, "\n")+1:]
	crash := max(strings.LastIndex(output, "panic: "), strings.LastIndex(output, "fatal error: "))
	switch code := c.process.ProcessState.ExitCode(); {
	case code == exitFailed:
		return lastLine
	case code == exitCrashed && crash >= 0:
		cause, stack, _ := strings.Cut(output[crash:], "\n")
		return cause + panicSite(stack)
	}
	return fmt.Sprintf("%v: %s", c.process.ProcessState, lastLine)
}

func panicSite(stack string) string {
	if line := sourceLine(stack[max(0, strings.Index(stack, "\npanic(")):]); line != "" {
		return " at " + line
	}
	return ""
}

var (
	stackFrame    = regexp.MustCompile(`(?m)^(.*)\n\t(.+\.go:\d+)`)
	standardFrame = regexp.MustCompile(`^(runtime|internal|sync|time|log|testing|reflect|panic)[./(]`)
)

// sourceLine returns the file and line of the innermost frame outside Go's runtime.
func sourceLine(stack string) string {
	for _, frame := range stackFrame.FindAllStringSubmatch(stack, -1) {
		if !standardFrame.MatchString(frame[1]) {
			return filepath.Base(frame[2])
		}
	}
	return ""
}

// Traits tell the driver which timing and faults suit the library.
type Traits struct {
	ElectionTimeoutMs int    `json:"electionTimeoutMs"` // The longest election timeout.
	HeartbeatMs       int    `json:"heartbeatMs"`
	StickyMs          int    `json:"stickyMs"`  // How long a follower refuses votes after it hears a leader.
	Transport         string `json:"transport"` // "calls" for Life.Call, or "datagrams" for Life.Send.
	Restart           bool   `json:"restart"`
	Compact           bool   `json:"compact"`
	Transfer          bool   `json:"transfer,omitempty"`
	Deterministic     bool   `json:"deterministic"` // Go chooses at random in select statements, so this stays false.
}

// State is the state of one server.
type State struct {
	Term     int     `json:"term"`
	Vote     int     `json:"vote"` // A server from 1 to n, or 0 for no vote.
	Leader   bool    `json:"leader"`
	Commit   int     `json:"commit"`
	Snapshot [2]int  `json:"snapshot"` // The index and term of the last entry before Log.
	Log      []Entry `json:"log"`
}

// Entry is a log entry. Its Value is the proposed number, or nil for an entry that the library added itself.
type Entry struct {
	Term  int
	Value any
}

// Server has the functions that the adapter supplies for one life of a server. They all run in the server's bubble.
type Server struct {
	// State runs while all other goroutines of the server are blocked, so it needs no lock. It must not block.
	State func() State
	// Handle receives a message from Life.Call or Life.Send, and returns the reply to a call. It may block.
	Handle func(from int, message any) (reply any)
	// Propose submits a value. It may block.
	Propose func(value int)
	// Compact takes a snapshot. It may block, and is needed only with Traits.Compact.
	Compact func()
	// Transfer hands the leadership to another server. It may block, and is needed only with Traits.Transfer.
	Transfer func(to int)
	// Describe is optional. It returns the text of a message or reply for the report.
	Describe func(message any) string
}
