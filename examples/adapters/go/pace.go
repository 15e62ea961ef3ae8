package lockstep

import (
	"iter"
	"math/rand"
	"reflect"
	"sync/atomic"
	"testing/synctest"
	"time"
)

// pace makes a lab's service slow: while the service is busy, it does not read applyCh.
//
// A Raft may hold its mutex while it sends. A bubble's clock stops while a goroutine waits for a mutex, and the state
// must not be judged inside a critical section. So the busy period ends early in both cases.
type pace struct {
	life          *Life
	busy          atomic.Bool
	changed       chan struct{}
	observed      atomic.Bool // Whether the Raft uses this package's mutexes. Otherwise the service is never busy.
	held, waiting atomic.Int32
}

// running is the pace of the server that takes the current step. All other servers are blocked.
var running atomic.Pointer[pace]

func newPace(life *Life) *pace {
	life.pace = &pace{life: life, changed: make(chan struct{}, 1)}
	running.Store(life.pace)
	return life.pace
}

func (p *pace) setBusy(busy bool) {
	p.busy.Store(busy)
	select {
	case p.changed <- struct{}{}:
	default:
	}
}

// alternate delays no message by more than busyMs, because the service catches up between two busy periods.
func (p *pace) alternate(busyMs int) {
	random := rand.New(rand.NewSource(p.life.Seed + int64(p.life.ID)))
	for {
		time.Sleep(time.Duration(1+random.Intn(1+busyMs/10)) * time.Millisecond)
		p.setBusy(p.observed.Load())
		time.Sleep(time.Duration(1+random.Intn(busyMs)) * time.Millisecond)
		p.setBusy(false)
	}
}

func (p *pace) messages(applyCh reflect.Value) iter.Seq[reflect.Value] {
	cases := []reflect.SelectCase{
		{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(p.changed)},
		{Dir: reflect.SelectRecv, Chan: applyCh},
	}
	return func(yield func(reflect.Value) bool) {
		for {
			if p.busy.Load() && p.waiting.Load() == 0 {
				<-p.changed
			} else if chosen, message, open := reflect.Select(cases); chosen == 1 && !(open && yield(message)) {
				return
			}
		}
	}
}

// finishStep lets a critical section or an RPC handler finish if it waits for the service.
func (p *pace) finishStep() {
	if p != nil && p.busy.Load() && (p.held.Load() > 0 || len(p.life.handling) > 0) {
		p.setBusy(false)
		synctest.Wait()
	}
}
