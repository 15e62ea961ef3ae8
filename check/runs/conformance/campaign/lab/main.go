// A Raft as students write it, in real time, on a network that loses and delays, with crashes. It writes a file into the
// directory that CONFORM names, through the emitter of docs/how-to/check-your-raft.md.
package main

import (
	"flag"
	"fmt"
	"math/rand"
	"slices"
	"sync"
	"time"
)

// Disk holds what outlives a crash.
type Disk struct {
	mu    sync.Mutex
	state State
}

func (d *Disk) Write(s State) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.state = State{s.Term, s.Vote, slices.Clone(s.Log)}
}

func (d *Disk) Read() State {
	d.mu.Lock()
	defer d.mu.Unlock()
	return State{d.state.Term, d.state.Vote, slices.Clone(d.state.Log)}
}

func (d *Disk) ReadRaftState() []byte { return fmt.Append(nil, d.Read()) }

func (d *Disk) RaftStateSize() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.state.Log)
}

// End identifies its network as labrpc.ClientEnd does.
type End struct{ ch chan int }

type Network struct {
	ends    []*End
	mu      sync.Mutex
	cutOff  int
	servers []*Raft
}

func (n *Network) ToOthers(me int, call func(peer int)) {
	for peer := range n.servers {
		if peer != me {
			go call(peer)
		}
	}
}

// send says whether a message arrives. Who has crashed neither sends nor hears.
func (n *Network) send(from, to *Raft) bool {
	time.Sleep(time.Duration(rand.Intn(3000)) * time.Microsecond)
	n.mu.Lock()
	defer n.mu.Unlock()
	isCut := n.cutOff == from.me || n.cutOff == to.me
	return rand.Intn(10) > 0 && !isCut && n.servers[from.me] == from && n.servers[to.me] == to
}

func (n *Network) Call(from *Raft, peer int, call func(*Raft)) bool {
	n.mu.Lock()
	to := n.servers[peer]
	n.mu.Unlock()
	if !n.send(from, to) {
		return false
	}
	call(to)
	return n.send(to, from)
}

func main() {
	duration := flag.Duration("for", 2*time.Second, "")
	flag.Parse()
	network := &Network{cutOff: -1, servers: make([]*Raft, 5)}
	network.ends = slices.Repeat([]*End{{make(chan int)}}, len(network.servers))
	disks := make([]*Disk, len(network.servers))
	network.mu.Lock()
	for i := range disks {
		disks[i] = &Disk{state: State{Vote: -1, Log: []Entry{{}}}}
		network.servers[i] = Make(network, i, disks[i])
	}
	network.mu.Unlock()
	for value, end := 1, time.Now().Add(*duration); time.Now().Before(end); value++ {
		time.Sleep(3 * time.Millisecond)
		i := rand.Intn(len(disks))
		network.servers[i].Start(value)
		if rand.Intn(40) == 0 {
			network.mu.Lock()
			network.cutOff = rand.Intn(2*len(disks)) - len(disks)
			network.mu.Unlock()
		}
		if rand.Intn(60) == 0 {
			network.mu.Lock()
			network.servers[i].killed.Store(true)
			disks[i] = &Disk{state: disks[i].Read()} // what it still writes is lost
			network.servers[i] = Make(network, i, disks[i])
			network.mu.Unlock()
		}
	}
}
