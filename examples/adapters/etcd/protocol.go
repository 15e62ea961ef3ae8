// The wire protocol of `lockstep drive` (docs/check/adapters.md). This file depends on no Raft library.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
)

type request struct {
	Op                         string
	Servers, Server, ID, Value uint64
	Read, To                   uint64
	Seed, Ms                   int64
	Keep                       bool
}

// A pair is a term or an index, and a value. The library's own entries have the value nil.
type pair [2]any

type state struct {
	Term     uint64    `json:"term"`
	Vote     uint64    `json:"vote"`
	Leader   bool      `json:"leader"`
	Commit   uint64    `json:"commit"`
	Snapshot [2]uint64 `json:"snapshot"`
	Log      []pair    `json:"log"`
	Machine  [2]uint64 `json:"machine"`
}

type sent struct {
	ID   uint64 `json:"id"`
	To   uint64 `json:"to"`
	Text string `json:"text"`
}

type reply struct {
	Traits  map[string]any `json:"traits,omitempty"`
	State   *state         `json:"state,omitempty"`
	Sent    []sent         `json:"sent,omitempty"`
	Applied []pair         `json:"applied,omitempty"`
	Acked   []uint64       `json:"acked,omitempty"`
	Reads   [][2]uint64    `json:"reads,omitempty"`
	Error   string         `json:"error,omitempty"`
}

// serve writes one reply for each request, until the end of the input. A panic becomes the reply's error.
func serve(handle func(request, *reply)) {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var req request
		if err := in.Decode(&req); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		var rep reply
		func() {
			defer func() {
				if cause := recover(); cause != nil {
					rep = reply{Error: fmt.Sprint("panic: ", cause)}
				}
			}()
			handle(req, &rep)
		}()
		if err := out.Encode(rep); err != nil {
			log.Fatal(err)
		}
	}
}
