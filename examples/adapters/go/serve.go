package lockstep

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const (
	runVariable  = "LOCKSTEP_RUN_DIRECTORY"
	seedVariable = "LOCKSTEP_RUN_SEED" // The build of a lab reads it before the lab's packages are initialized.
	exitCrashed  = 2                   // Go's runtime exits with this code after a panic.
	exitGaveUp   = 70
	exitFailed   = 71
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
	asTest(serveRun)
}

// asTest runs a function and exits. Only a test may create a bubble. The adapter has read its own flags by now.
func asTest(body func(*testing.T)) {
	os.Args = os.Args[:1]
	matchAll := func(string, string) (bool, error) { return true, nil }
	testing.Main(matchAll, []testing.InternalTest{{Name: "Run", F: body}}, nil, nil)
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
			current = spawn(step.Seed)
		}
		fmt.Fprintln(current.requests, requests.Text())
		reply, err := current.replies.ReadBytes('\n')
		if err != nil {
			current.process.Wait()
			code, cause := current.process.ProcessState.ExitCode(), current.causeOfDeath()
			if code == exitGaveUp {
				return exitGaveUp
			}
			// Neither a signal nor a limitation of synctest is a bug of the library.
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

func spawn(seed int64) *child {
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
	process.Env = append(process.Env, fmt.Sprintf("%s=%d", seedVariable, seed))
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
	standardFrame = regexp.MustCompile(`^(runtime|internal|sync|time|log|testing|reflect|panic)[./(]|lockstep\.(acquire|\(\*(RW)?Mutex\))`)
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
