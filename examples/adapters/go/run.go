package lockstep

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"testing"
	"time"
)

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
