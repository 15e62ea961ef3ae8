package lockstep

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// patience is the timeout, in real time, for one step of a server.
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
	pace   *pace // Only a lab has one.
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
			running.Store(life.pace)
			action()
			synctest.Wait()
			life.pace.finishStep()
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

// giveUp exits the adapter for a reason that is not a safety violation of the library.
func giveUp(format string, values ...any) {
	fmt.Fprintf(os.Stderr, format+"\n", values...)
	os.Exit(exitGaveUp)
}
