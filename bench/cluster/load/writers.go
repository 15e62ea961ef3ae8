package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"os/exec"
	"time"
)

// writers are the writing side of `load watch`.
type writers struct {
	Protocol, Server, Prefix string
	Clients                  int
	Length                   time.Duration
}

type write struct{ Start, Acknowledged time.Time }

type written struct {
	From   time.Time
	Writes [][]write // for each key, in the order of their versions
	Result result
}

func (w writers) key(n int) string { return fmt.Sprintf("%s%0*d", w.Prefix, keyDigits, n) }

// run calls `after` after each write. Each client makes at least one.
func (w writers) run(after func(writes [][]write, key int)) written {
	connected, err := protocols[w.Protocol]([]string{w.Server}, w.Clients, 1)
	if err != nil {
		fail(1, err.Error())
	}
	writes := make([][]write, watchedKeys)
	workers := make([]worker, w.Clients)
	from, before := time.Now(), cpu()
	inParallel(w.Clients, w.Clients, func(n int) {
		random := rand.New(rand.NewSource(int64(n)))
		ownKeys := (watchedKeys-n-1)/w.Clients + 1
		for workers[n].all == 0 || time.Since(from) < w.Length {
			key := n + w.Clients*random.Intn(ownKeys)
			value := fmt.Appendf(nil, "%0*d%0*x", versionDigits, len(writes[key])+1, valueBytes-versionDigits, random.Uint64())
			start := time.Now()
			if err := connected[n].put(w.key(key), value); err != nil {
				fail(1, "a write failed: "+err.Error())
			}
			end := time.Now()
			writes[key] = append(writes[key], write{start, end})
			workers[n].record(start, end, from)
			after(writes, key)
		}
	})
	return written{from, writes, summary(workers, from, cpu()-before)}
}

// runApart writes in a process of its own. Among a thousand busy watchers, Go's scheduler would hold up the writers.
func (w writers) runApart() (done written) {
	order, _ := json.Marshal(w)
	child := exec.Command(os.Args[0], "writers")
	child.Stdin, child.Stderr = bytes.NewReader(order), os.Stderr
	output, err := child.Output()
	if err == nil {
		err = json.Unmarshal(output, &done)
	}
	if err != nil {
		fail(1, "the writers have failed: "+err.Error())
	}
	return done
}

// writersMain is the process of runApart.
func writersMain() {
	var w writers
	if err := json.NewDecoder(os.Stdin).Decode(&w); err != nil {
		fail(2, err.Error())
	}
	json.NewEncoder(os.Stdout).Encode(w.run(func([][]write, int) {}))
}
