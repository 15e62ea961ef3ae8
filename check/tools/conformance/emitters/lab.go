// lab.go: a mutex for a Raft of the MIT labs that writes lines for lockstep conform.
// Every name starts with "conform", to avoid those of a solution. The file needs only Go 1.15, as the labs' go.mod says.
//
//  1. Copy `lab.go` next to `raft.go`.
//
//  2. In `type Raft struct`, change `mu sync.Mutex` or `mu sync.RWMutex` to `mu conformMutex`. Remove an initializer such
//     as `mu: sync.Mutex{}` or `rf.mu = sync.Mutex{}`, and the import of `sync` if it is now unused.
//
//  3. In `Make`, after `readPersist` and before the first goroutine starts, add this call. Replace the right-hand sides
//     with your own fields or helpers. Any integer type works.
//
//     rf.mu.observe(peers, me, persister, func() conformState {
//     return conformState{
//     Term:      rf.currentTerm,
//     Vote:      rf.votedFor, // -1 or nil: no vote
//     Leader:    rf.state == Leader,
//     LastIndex: len(rf.log) - 1, // with snapshots, add the snapshot's last index
//     LastTerm:  rf.log[len(rf.log)-1].Term,
//     Commit:    rf.commitIndex,
//     }
//     })
//
// The function runs inside every `Unlock`, so it must not lock `rf.mu`: do not call `GetState` there. All indexes count
// from the start of the whole log: if yours are relative to the snapshot, add its last index. If your log can be empty,
// return the snapshot's index and term in that case, or 0 and 0. Add `Applied: rf.lastApplied` to check that only
// committed entries are applied.
//
// Set `CONFORM` to a directory, and run any number of tests. Each test writes its own file:
//
//	CONFORM=$PWD/traces go test -run 3C
//	for file in traces/*.ndjson; do lockstep conform "$file"; done
//
// A file is named after the test and its start time. With one process per server (main/raft1d.go), it is named after
// the program, the test's random socket name and the group.
//
// With one process per server, rebuild the server program after each change; the labs' `make` does so. Without `CONFORM`,
// the emitter writes nothing.
//
// The tester crashes a server by copying its persister, and stops the server a moment later. At the restart, the emitter
// overwrites the lines from after that copy with spaces. The field `disk`, a checksum of the persisted state, identifies
// these lines. State that your code failed to persist stays in the trace, and is reported.
//
// Limits: `rf.mu` must protect all the fields that the function reads. In the sharded lab, groups that run in one process
// share a file and cannot be judged.
package raft

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io/ioutil"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"time"
)

// conformState is the state of a server. The numbers may have any integer type.
type conformState struct {
	Term      interface{}
	Vote      interface{} // -1 or nil: no vote
	Leader    bool
	LastIndex interface{} // in the whole log, including the entries that a snapshot has replaced
	LastTerm  interface{}
	Commit    interface{} // optional
	Applied   interface{} // optional
}

type conformLine struct {
	Node    int            `json:"node"`
	Disk    uint32         `json:"disk"` // checksum of the persisted state
	Restart bool           `json:"restart,omitempty"`
	Term    interface{}    `json:"term"`
	Vote    interface{}    `json:"vote"`
	Leader  bool           `json:"leader,omitempty"`
	Last    [2]interface{} `json:"last"`
	Commit  interface{}    `json:"commit,omitempty"`
	Applied interface{}    `json:"applied,omitempty"`
}

type conformPersister interface {
	ReadRaftState() []byte
	RaftStateSize() int
}

// conformCluster is the trace file of one test.
type conformCluster struct {
	sync.Mutex
	file   *os.File
	peers  interface{}           // keeps the network alive, so that no later one gets its address
	latest map[int]*conformMutex // an instance may keep running after the tester has replaced it
}

// conformMutex replaces a sync.Mutex or a sync.RWMutex. Unlock writes a line if the state has changed.
type conformMutex struct {
	sync.RWMutex
	me        int
	cluster   *conformCluster
	persister conformPersister
	state     func() conformState
	restart   bool
	known     string
}

// observe starts the trace, if $CONFORM names a directory. The function state runs with the mutex locked.
func (m *conformMutex) observe(peers interface{}, me int, persister conformPersister, state func() conformState) {
	directory := os.Getenv("CONFORM")
	if directory == "" {
		return
	}
	m.Lock()
	defer m.Unlock()
	m.me, m.persister, m.state, m.cluster = me, persister, state, conformClusterOf(directory, peers, me)
	m.cluster.Lock()
	defer m.cluster.Unlock()
	m.cluster.latest[me] = m
	m.restart = m.cluster.rewind(me, crc32.ChecksumIEEE(persister.ReadRaftState()))
}

func (m *conformMutex) Unlock() {
	defer m.RWMutex.Unlock()
	if m.cluster == nil {
		return
	}
	s := m.state()
	line := conformLine{m.me, 0, false, s.Term, s.Vote, s.Leader, [2]interface{}{s.LastIndex, s.LastTerm}, s.Commit, s.Applied}
	text, err := json.Marshal(line)
	conformCheck(err)
	known := fmt.Sprint(string(text), m.persister.RaftStateSize())
	if known == m.known {
		return
	}
	line.Disk, line.Restart = crc32.ChecksumIEEE(m.persister.ReadRaftState()), m.restart
	m.known, m.restart = known, false
	m.cluster.Lock()
	defer m.cluster.Unlock()
	if m.cluster.latest[m.me] == m {
		conformCheck(json.NewEncoder(m.cluster.file).Encode(line))
	}
}

// rewind reports whether the server has run before. To crash a server, the tester disconnects it, copies its persister
// and only then stops it. The lines from after that copy show a state that no peer has seen: rewind blanks them.
func (c *conformCluster) rewind(me int, disk uint32) bool {
	text, err := ioutil.ReadFile(c.file.Name())
	conformCheck(err)
	own := fmt.Sprintf(`{"node":%d,`, me)
	copied := bytes.LastIndex(text, []byte(fmt.Sprintf(`%s"disk":%d,`, own, disk)))
	if copied < 0 {
		return bytes.Contains(text, []byte(own))
	}
	file, err := os.OpenFile(c.file.Name(), os.O_WRONLY, 0)
	conformCheck(err)
	defer file.Close()
	offset := copied
	for _, line := range bytes.Split(text[copied:], []byte("\n")) {
		if offset > copied && bytes.HasPrefix(line, []byte(own)) {
			_, err := file.WriteAt(bytes.Repeat([]byte(" "), len(line)), int64(offset))
			conformCheck(err)
		}
		offset += len(line) + 1
	}
	return true
}

var conformClusters = struct {
	sync.Mutex
	byNetwork map[uintptr]*conformCluster
}{byNetwork: map[uintptr]*conformCluster{}}

// conformClusterOf tells tests apart by their networks: all labrpc.ClientEnds of one network share the channel ch.
func conformClusterOf(directory string, peers interface{}, me int) *conformCluster {
	ends := reflect.ValueOf(peers)
	network := ends.Index(me).Elem().FieldByName("ch").Pointer()
	conformClusters.Lock()
	defer conformClusters.Unlock()
	if conformClusters.byNetwork[network] == nil {
		conformCheck(os.MkdirAll(directory, 0777))
		name := filepath.Join(directory, conformTestName(me, ends.Len())+".ndjson")
		file, err := os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0666)
		conformCheck(err)
		conformClusters.byNetwork[network] = &conformCluster{file: file, peers: peers, latest: map[int]*conformMutex{}}
	}
	return conformClusters.byNetwork[network]
}

// conformTestName is unique to one run of a test, and the same in all processes of that run.
func conformTestName(me, servers int) string {
	// The arguments of a server in its own process end with: group, me, servers, the tester's socket, a name per server.
	if n := len(os.Args) - servers - 4; n > 0 && os.Args[n+1] == fmt.Sprint(me) && os.Args[n+2] == fmt.Sprint(servers) {
		return fmt.Sprintf("%s-%s-%s", filepath.Base(os.Args[0]), os.Args[n+3], os.Args[n])
	}
	name := "test"
	for depth := 0; ; depth++ {
		caller, _, _, ok := runtime.Caller(depth)
		if !ok {
			return fmt.Sprintf("%s-%d", name, time.Now().UnixNano())
		}
		if function := filepath.Ext(runtime.FuncForPC(caller).Name()); strings.HasPrefix(function, ".Test") {
			name = function[1:]
		}
	}
}

func conformCheck(err error) {
	if err != nil {
		panic("cannot write the trace for lockstep conform: " + err.Error())
	}
}
