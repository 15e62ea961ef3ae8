// Package lockstep connects a Raft library with goroutines and timers to `lockstep drive`, without changes to the
// library. Each server runs in its own testing/synctest bubble, so its clock moves only when the driver says so.
package lockstep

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
	// Transfer transfers leadership to another server. It may block, and is needed only with Traits.Transfer.
	Transfer func(to int)
	// Describe is optional. It returns the text of a message or reply for the report.
	Describe func(message any) string
}
