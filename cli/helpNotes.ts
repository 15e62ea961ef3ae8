/** The notes and exit codes that end a command's `--help`. Flags describe themselves where they are defined. */
import { lessonList } from "./lessonList.ts"

const modelCheck = `
A violation in one of Lockstep's models comes with a shortest counterexample: a table, a space-time
diagram and a scenario. Custom bounds apply only to these models (docs/check/models.md).
--html opens it in the playground, up to any step of TLC that the code cannot take.
A flag that does not apply is refused with exit code 2.`

const userFile = `
A twin or driver is the default export of an ES module (.ts, .mts, .js or .mjs). Node erases its
types, so enum is not available, relative imports need their extension, and TypeScript cannot lie
under node_modules. In a CommonJS package, run \`npm pkg set type=module\`. An import of
lockstep/protocol needs no installed package. The file may export helpers and nil, and for equal
also toSpec, fromSpec, hidden, refines and exact. A misspelled option is an error.

The file runs in a worker thread, without process.chdir, and console.log goes to stderr. Await all
work, and do not call process.exit. A call that does not return is ended 4 s after Ctrl-C or
--timeout, and the result is undecided.

The text has a counterexample's last 50 steps. The page has all, with large states whole for the
first and the last 200. --html and --itf replace only an earlier page or ITF trace.`

const timeline = `
The timeline of --html has a column for each instant with an event, so short operations stay visible
and those that touch overlap. Press t for real time. From 25 clients on, clients share lanes.
A large core opens on its last few operations. Find searches all keys.`

const operation = (negative?: string): string => `
The operation takes effect only once, however often the command retries it.

Exit codes:
  0  The operation succeeded${negative === undefined ? "" : `\n  1  ${negative}`}
  2  The operation had no effect: bad usage, or no server accepted it
  3  The outcome is unknown`

const rebalancing = `
A change creates at most one configuration, even if a reply is lost. Without --force, it is refused if
a group that receives shards is down or has no room, or if a shard's size is unknown because its group
is down. See docs/run/members.md.

Exit codes:
  2  Nothing changed
  3  The change may have been made: check with \`lockstep admin config\``

const membership = `
The command reports each step on stderr, and returns when the change is complete. After any failure,
run it again to resume. See docs/run/members.md.

Exit codes:
  2  Nothing changed
  3  The change began, and its outcome is unknown`

/** By the words that call the command. Each text begins with a line break. */
export const helpNotes: Readonly<Record<string, string>> = {
  check: `
The report says what is proved, model-checked and tested. A row is one check, and a layer is a group of
checks. A run with names or flags also prints a line for each layer. The name quick stands
for the rows of plain \`lockstep check\`. The layer traces also runs the random executions that it
needs. --json lists every row with its figures and its verdict. No tracked file changes.
docs/check/what-is-checked.md explains the layers.

The worst row decides the result of its layer, and the exit code:
  0  holds      The check ran and found no violation
  0  as pinned  The explorer ran, and TLC's cached result (its pin) still applies
  0  not run    The row was not selected, or an interrupt came first
  0  skipped    The named tool or memory is missing; the code is 4 if every selected row is skipped
  3  undecided  Time, memory or CPU ran out, which is no evidence of a bug; 130 if interrupted
  1  violated   A counterexample, or a command that reproduces it, follows

Without Z3, the proof is skipped. It is undecided instead if its pin is stale, and with
--require-tlc or --deep.`,

  get playground(): string {
    return `
The playground and the course need no server and no network. The environment variable BROWSER
selects the browser. Without a browser or a display, the command prints the path of a file to open.
--html writes the playground alone, as one file. --site writes it with the whole manual, and
replaces only the unchanged files of an earlier --site. Both open nothing.

The names for --lesson, by chapter of the course:
${lessonList()}`
  },

  models: `
The sizes come from the pins, which are TLC's cached results. The large models of
\`lockstep check --deep\` have no pin, and neither have the models zoo-*, which show the zoo's mutants.
A model's details also give the commands that lead to its initial state, and its reachability goals.
See docs/check/models.md.`,

  explore: `
Without a model, the command searches all of Lockstep's models, the smallest first, and stops at the
first counterexample. It prefers a stale read, or a violation of Figure 3 or RefinesKV, to a
violation of a helper invariant. With correct rules it takes minutes, and visits only the first
states of the large models. After an edit of Raft, it also tries 200 random runs, and checks liveness
in small models. If nothing fails after an edit of code that the proof reads, it proves that code as
\`lockstep prove\` does, and is undecided (exit code 3) unless the proof succeeds. Finding nothing does
not show that any other edit is safe. It takes --timeout, --memory, --json and --html.

\`lockstep explore twin.ts\` checks your protocol's own properties in every reachable state, without
Java. The search knows a state by a 96-bit hash; docs/check/protocol-rules.md has its assumptions.
--liveness applies only to Lockstep's models.
${modelCheck}`,

  tlc: `
\`lockstep tlc Lease.tla\` checks everything that your module's configuration asks for. The command
needs Java. --save applies only to Lockstep's models.
${modelCheck}`,

  equal: `
\`lockstep equal Lease.tla twin.ts\` compares your two state graphs, and checks the module's invariants
and step properties. The command needs Java. --liveness, --edges, --pin and --stale apply only to
Lockstep's models.
${modelCheck}`,

  prove: `
--limit counts Z3's steps, so a verdict does not depend on the machine's load. --json lists the name
of every obligation. Another solver confirms a saved obligation by printing unsat, for example
\`cvc5 --full-saturate-quant FILE\`.

Raft, sessions and shards each have a pin: a cached result. Its digest covers the files that the part
has read, without TLA+ comments, and check/models/proof and Z3's version. A test fails when a digest
differs, so the whole proof has run for every commit that passes CI.

Exit codes:
  0  proved: Z3 proved every obligation. With --only, the result establishes no property
  1  refuted: a checked counterexample breaks the proof, or a trusted function differs from its
     counterpart
  3  undecided: Z3 did not prove the named obligation, or the translator refused the named line
  4  The optional dependency z3-solver is missing; the message has the line that installs it`,

  twin: `
A twin is an executable model: the module's actions as TypeScript functions.
The command needs Java. It writes the twin beside the module by default, and refuses an existing file.`,

  cover: `
The command needs Java. docs/reference/formats.md describes the finding.
${userFile}`,

  follow: `
The command needs Java. The log - is stdin. docs/reference/formats.md describes the finding.`,

  fuzz: `
The command shrinks the first failure, and prints its seed, its path and a scenario that reproduces
it. A failure that does not recur on replay is reported as not reproducible, with exit code 1.
A --path that leads to no run, as with other flags or changed code, is bad input.
The levels other than core are deterministic simulations on virtual time.

A coverage gate is a minimum count of events in a batch, such as leader changes or unknown outcomes.
PreVote makes elections rare, so each combination of PreVote and CheckQuorum has its own gates. A batch
that misses one adds runs from the same seed, and fails with "coverage not reached" if all together
still miss it. In --json, that failure has the property Richness.

The report ends with the event counters, sorted by name. For example, overtaken counts reordered
messages, and done.DEL counts completed DEL commands. The fault profile standstills pauses servers.

At level system:
  - Gates apply from two runs of every profile and three servers in a group.
  - A failure prints the property, the plan, the faults and the requests concerned. The line again:
    replays it; its --path is the run's number, followed by the events that shrinking omitted.
  - A batch continues after an undecided linearizability search. Without a violation, it is then
    undecided, and reports the path of the first such run.
  - Saved histories have the operations of the simulation's model, and steps are frames of Raft messages.
  - The seed chooses the sizes of segments and chunks, the memory budget, and the time to apply an
    entry. From the third run of a profile on, some runs have one server in each group.
  - --weather selects the fault profile or the final fault of all runs, and gates then do not apply.
    Give the flag twice to select both: --weather stall --weather hangFile.

The runs of level system take these fault profiles in turn:
  contention  No server fails. Clients vanish often, shards migrate, and a backup is taken. One more
              client, on keys of its own, interrupts transactions and races them against expiry
  faults      Crashes, restarts, pauses, partitions, disk errors and leadership transfers, during
              migrations and a backup
  idle        Keys with TTLs of 4 or 13 s wait in an idle cluster, which restarts or moves its shards
              1 s before they expire
  failover    A server restarts in an idle cluster, leads while locks are taken, and transfers its
              leadership
  pressure    Crowds of writers, stalled clients and large reads meet a budget of 32 KiB, and a state
              fills its heap
  quota       Clients fill and free a quota of a few hundred bytes and append to keys with TTLs, while
              shards migrate and wall clocks jump
  migration   A group leaves under steady writes while 10% of the messages are lost
  restore     Clients live through one or two restores of a backup. The cluster file lacks a group, or
              a group has left and stopped
  unsharded   A cluster without shards has faults and a restore, or loses its quorum and is restored
              from a survivor
  growth      A cluster with or without shards grows from one server in each log. The added servers
              install snapshots
  recreation  A group leaves, and new servers start under its number. The former group was in the
              first configuration, or joined later
  stall       The fsyncs of a leader or a follower hang, while its clock and its network go on
  salvage     All servers lose power during a migration, a failover or a transaction. The cluster is
              rebuilt from a majority of its disks, one of which has an outdated log
  limits      A client sends sizes and durations at each limit and just beyond it. What was accepted
              goes through a restart from snapshots, a migration of every shard, a backup and a
              restore
  watch       Every run has watchers. Their server installs a snapshot, shards migrate, and a backup
              is restored. Large writes overtake a watcher that does not read. Then their server is
              cut off, stopped or stalled, with its connections open, until they have left it
  rebuild     All data is deleted under running clients and watchers, and the first leader of the new
              cluster may crash. Later, a leader that is cut off is asked for a backup
  outage      One group has no quorum for 8 s: it is killed or paused, a majority loses power, or its
              log hangs. Clients use both groups, and the operator moves a shard to the dead one
  edit        The cluster file's list of voters shrinks to a server that lags, or gains two empty
              servers, with or without shards. All servers restart, and later the edit is undone
  stray       A server begins a log alone, and is added to a cluster with or without shards. The
              operator then empties its directory, and replaces it
  locks       Clients wait for one lock, with or without shards. Some give up, and some die

Each run of level system ends with one of these final faults, in turn:
  uploadSlowly    Slow uploads fill a server's memory budget
  loseLogEnd      A server's log loses its end
  rollingRestart  The servers of a group restart one by one, and replay their logs slowly
  hangFile        The fsyncs of one log hang
  vanishTogether  All clients die at once
  readFromAfar    Clients read at a server that is far from its peers
  readSlowly      A watcher stops reading
  slowDisks       Every fsync takes 100 to 200 ms longer`,

  scenario: `
--mutant takes the bugs that the playground offers, and --tlc then names the line at which the bug
first acts. --tlc needs Java, and does not apply to runs of models. --html opens the playground on
the first scenario that failed, or else on the first. docs/check/scenarios.md has the language.

The exit code is 1 if the output differs, TLC rejects a step, a command does nothing, or an invariant
is violated, even if the file records that violation.`,

  labs: `
check/runs/labs/README.md lists the IDs, such as RB-9, and the test names, such as Figure8Unreliable.
A name selects every scenario that has it. The seed selects a combination of PreVote and
CheckQuorum. \`lockstep check labs\` runs them on real replicas with one seed, and
\`lockstep check --require-tlc\` spreads the other three combinations over them.`,

  zoo: `
The bugs go into the code and the specification, one at a time. In the report, a pair is a mutant of
both, and a watcher is a mutant of a checker. check/zoo/README.md describes the bugs and the report.`,

  validate: `
The command needs Java. docs/reference/formats.md describes the files.`,

  conform: `
Exit codes:
  0  the run is accepted
  1  a line violates a rule, or the history is not linearizable
  2  a file is malformed, or contains several runs
  3  undecided: no server became leader

docs/check/adapters.md has the format and the rules.`,

  drive: `
The arguments start an adapter (docs/check/adapters.md). The flags of drive come before them, and
-- is optional. No shell runs the command, so do not quote it as a whole. docs/check/your-raft.md
explains the reports. An adapter must flush stdout after each line, and log only to stderr. One that
exits or hangs is a finding, except at reset, where the exit code is 2.

To write your own Raft, run lockstep drive --starter DIRECTORY. Then lockstep drive DIRECTORY grades
its stages in order, and stops at the first failure. An incomplete stage has the exit code 1.
The fifth stage, sessions, grades store.ts. With --stage sessions, the store runs on the example's Raft.
The sixth, shards, grades shards.ts, which needs no Raft. A directory without such a file lacks its stage.
A DIRECTORY with Go files is a solution of the MIT lab (docs/check/your-lab.md), and needs Go 1.27.

Verdicts and exit codes:
  0    passed: no rule is violated, apart from --ignore and --known; or no test of --check failed
  1    violated: a rule is violated; failed: the adapter hung in a run, or a test of --check failed
  2    bad usage or a bad saved run; failed: the adapter breaks the protocol
  3    undecided: the runs tested nothing, or a replay could not repeat the saved run
  4    the adapter's command cannot be started
  130  interrupted: the adapter is ended, and a finding is printed and saved as far as it was shrunk`,

  verify: `${timeline}

A core is a minimal counterexample: a few operations that have no valid order.

Verdicts and exit codes:
  0  ok: a valid order was found, and replayed against the model
  1  illegal: no valid order exists
  2  bad input; among several files, one is "refused", and the others are still checked
  3  unknown, which is no pass: time or memory ran out, no read completed, or no update succeeded or
     was seen by a read (in a bundle, the last two only get a note)
Several files exit with the worst code: 2, then 1, then 3.

The verdict's line counts the operations by outcome ("outcomes" in JSON; "operations" omits plain
ones without effect). A cas that returned false counts as failed, and a :drain as its dequeues.
Notes list ignored flags and ignored parts of the file. If a flag is repeated, its last value wins,
except that --key takes only one key.

A hint ("hints" in JSON) names values of --init, --fail, --nil or --model that clear a violation.
They are tried in the time that --timeout leaves, each for at most 2 s plus three times the check.
Bundles, pipes of more than 64 MiB and --verdict-only get no hints.

The report explains the first violation on each key. A read is stale if the history up to its return
would be linearizable had the read begun earlier; the report names the old value and the missed
write. The axis of --html counts Jepsen's events, or else clock ticks since the first call.
The text has the smallest examples; --html and --json have all. For a workload, --stale-bound or
--consistency sequential, the page has the report without a drawing.

Files must be UTF-8. A directory is searched recursively, and must hold a history. Files are
selected by name (.jsonl, .ndjson, .edn, .log) or by content (.txt, .json); with --format, any name
counts. A .json file of JSON lines counts if its first operation has "op" and "call". A Jepsen run is
one history: history.edn, or else history.txt, or else jepsen.log. Its links latest and current add
no verdict. These files are skipped, and --json lists them under "skipped": other types, results.edn,
traces, the server logs of \`lockstep nemesis --data\`, and all other files beside or below a run's
test.jepsen or test.fressian.

--level causal is strong-session-causal. The read committed of Plume and AWDIT is
strong-session-monotonic-atomic-view, and their read atomic is strong-session-read-atomic.

See docs/check/history-formats.md and docs/check/isolation.md.`,

  record: `
Each workload writes a history in Jepsen's EDN, list-append.edn or rw-register.edn, which is checked
as by \`lockstep verify\`. The report ends with the strongest level that holds in all histories. Other
transactions may still violate that level: the workloads use single rows by primary key, so they
cannot find anomalies of predicates, such as phantoms.

Each workload ends with final reads of all written keys, through each host that has a client. A commit
is lost if a write of it is still missing after 2 s. The reads wait six times --timeout for a server
that is down. docs/check/isolation.md lists where the URL differs from psql's.

--json has verdict, strongest, promised (the level that PostgreSQL documents), promisedVerdict,
realTimeVerdict (that level with real time), recordings (outcomes, lost, firstLost, hosts and errors)
and histories (the reports of verify). No output contains the URL, and passwords in error messages are
masked.

The command creates one table, lockstep_ with a random suffix, and touches no other. It drops the table
at the end, also after an error, SIGINT or SIGTERM, and names it on stderr in case the process is
killed. Somebody else's write to the table appears as an anomaly, such as thin-air-read.

Exit codes:
  0    The level holds, and no commit was lost
  1    The level is violated, or a commit was lost
  2    The user may not create a table, or a client cannot connect or see it (3 in the second
       workload); or the server reports another isolation level than the requested one
  3    No transaction read a key that another had committed; or the final reads failed; or the table
       could not be dropped, and the message has the DROP TABLE to run
  4    The optional dependency pg is missing; the message has the line that installs it
  130  Interrupted: the histories are saved, but not checked`,

  init: `
The servers are on loopback, and the output has the command that starts each. An existing file stays
unchanged, and the exit code is 2. The command also prepares each server's directory in lockstep-data.

With --data, it only creates that directory, with the empty file "initialized" in it. Run it once for
each new disk, as the server's user, and never at each start. A directory with data stays unchanged, and
the exit code is 2.`,

  serve: `
The server exits with 2, and writes nothing, unless its directory has data or \`lockstep init\` has
prepared it. So a volume that is not mounted never becomes an empty store.

If lockstep.json is missing, \`lockstep serve\` without flags creates it for one server on free loopback
ports, and stores the data in lockstep-data/s1. For fixed ports, run \`lockstep init --servers 1\` first.

SIGTERM and SIGINT shut the server down, SIGHUP reloads its certificates, and SIGUSR1 is ignored. With
a stalled disk, the server ends by the signal instead of with an exit code. It keeps running when the
reader of its log ends. Exit code 5 means that it was removed from the cluster.`,

  get: `
The value's bytes are printed unchanged. With --json, a value that is not valid UTF-8 also appears in
the field base64.${operation("The key is absent")}`,
  put: operation("The lock of --lock is lost"),
  append: operation(),
  cas: operation("The key has another value"),
  delete: operation("The key was absent"),

  watch: `
A watch that loses its server says so on stderr, reconnects, and prints only what has changed.

Output:
  put KEY VALUE  The key has this value, which is the rest of the line
  delete KEY     The key was deleted, or has expired
  restored       The cluster was restored or rebuilt; the next changes may lead to older values

A key or value is in double quotes if it is empty, begins with a quote, has control characters or is
not UTF-8. So is a key with white space, and a value with white space at either end. The escapes are
\\n, \\r, \\t, \\", \\\\, and \\xHH for a byte.

With --json, the changes that belong together are one line:
  {"changes":[{"key":"a","value":null}],"restored":false}
The first line is the listing, even if that is empty. A key or value that is not valid UTF-8 also
appears in the field keyBase64 or base64.

Exit codes:
  0    --once has printed the listing, or a change revealed that the reader has closed the pipe
  2    Bad usage, or the first listing failed
  130  Interrupted`,

  lock: `
The lock is released once the command's whole process group has exited. A lock that is no
longer renewed outlives its lease by the grace period (at most one lease) and a margin, so that a
cut-off command ends before the next holder starts.

The exit code is the command's own, or 128 plus the number of the signal that killed it. Otherwise:
  1  The lock was lost. The process group got SIGTERM, and SIGKILL after that grace period
  2  Bad usage
  3  The command did not run: the lock was not free in time, or no server replied
  4  The command does not exist`,

  admin: `
These commands use the servers' http addresses. A malformed reply counts as a lost one: the server is
unreachable, or the outcome of a change is unknown. The message names the field that is wrong.`,

  "admin status": `
The report names the servers that respond but do not follow the leader, and lists each group of a
sharded cluster. The exit code is 1 if the cluster, a shard or a joined group cannot serve clients.`,

  "admin backup": `
docs/run/backup.md has the exit codes, and the recovery from a loss of quorum.`,

  "admin join": rebalancing,
  "admin leave": rebalancing,
  "admin move": rebalancing,
  "admin add": `
With new addresses for a member, the command changes only those. To move a learner, pass --learner.
Without it, a second run promotes the learner.
${membership}`,
  "admin promote": membership,
  "admin remove": `
Several servers are removed in one change.${membership}`,
  "admin replace": membership,
  "admin transfer": membership,

  "admin alone": `
The command forces the group to a single voter. It changes the log in the data directory, so stop the
server first. Exit code 2 means that nothing changed. See docs/run/members.md.`,

  restore: `
A truncated or corrupt file creates nothing. --check needs neither --cluster nor --data, and
docs/run/backup.md has its exit codes.

The directories must be absent, empty, or prepared by lockstep init. After an interruption, empty each
directory that has the file unfinished-restore, and repeat the command.`,

  nemesis: `
The clients' history must be linearizable, TLC must accept the servers' traces, and no acknowledged
write may be lost. To investigate a failure, use the files that --data keeps.

Each fault must have an observable effect, such as delayed bytes, a deposed leader or a replayed log,
and enough operations must outlast the clients' short timeouts. A busy machine can mask a fault. The
run then continues past --seconds, for at most 20 more faults, and otherwise exits with 3.

Each link has one proxy per direction, so a partition can be one-way, and frames can be lost, duplicated
and reordered, including replies. A clock fault is confirmed by reading the server's clock, and may make
lease reads stale. The fault drift stays within clockDrift, and allows no stale read.

With --sharded, groups join and leave and shards move during each fault. Each group has its own traces.
The report counts the migrations, and the requests for migrating shards.

Workloads, and what they check besides each key's linearizability:
  map     get, put, append, compare-and-swap and delete; nothing else
  append  appends to lists and reads of lists; strict serializability
  bank    transfers and atomic reads of all accounts; strict serializability and a constant total
  lock    writes by holders, some of which pause until another client has the lock; strict
          serializability and fencing: no write with an older token takes effect after a newer one

Most clients run transactions with swap, and every fifth with WATCH and EXEC. --data saves them in
transactions.jsonl, for \`lockstep verify\`. A history with stale reads needs
\`lockstep verify --stale-bound unbounded\`.`
}
