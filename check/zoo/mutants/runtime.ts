/** Mistakes in how a server is run: what is saved when, what leaves when, who is answered, and what timers are worth. */
import type { Mutant } from "./Mutant.ts"

const at = (name: string): string => `src/shell/replica/${name}.ts`
const [requests, steps, timers, loop] = [at("Requests"), at("Steps"), at("Timers"), at("Loop")]
const held = at("HeldOutput")
const clerk = "src/client/Clerk.ts"
const keeper = "src/shell/identity/IdentityStore.ts"

type Replaced = readonly [file: string, from: string, to: string]

const mutant = (id: string, title: string, ...edits: ReadonlyArray<Replaced>): Mutant => ({
  id, rule: "Runtime", title, edits: edits.map(([file, from, to]) => ({ file, from, to })), expected: []
})

const dismissesNobody: Replaced = [loop, "if (group.redirects)", "if (false)"]
const holdsStep = "    this.#unobserved.push(taken)\n"

/** The output of a step leaves before its save if this expression holds. */
const sendsUnsavedIf = (test: string): Replaced => {
  const isSaved = "if (sequence <= this.saved.sequence"
  return [held, isSaved, `${isSaved} || ${test}`]
}

export const runtimeMutants: ReadonlyArray<Mutant> = [
  // Who waits must outlive the leader's term for that, and hide, or it would be noticed as C12 is.
  mutant("C08", "a reply is matched to its client by log index, even if another leader replaced the entry",
    dismissesNobody, [requests, "return this.#inFlight.size + this.#queued.length", "return 0"],
    [requests, "client.term === entry.term && reply", "reply"]),
  mutant("C09", "a client gets its reply before the entry is on disk",
    [held, holdsStep, `    for (const told of replies) told()\n${holdsStep}`]),
  mutant("C12", "a deposed leader leaves its pending clients without a reply", dismissesNobody),
  mutant("X04", "a timer fires although it was reset",
    [timers, "if (timers[name].epoch !== epoch) return false\n", ""]),
  mutant("X10", "the server sends messages before the fsync that they depend on", sendsUnsavedIf("true")),
  mutant("X11", "a group commit saves the state of its first step instead of its last",
    [held, "} else if (!samePersistent(", "} else if (this.latest === this.saved && !samePersistent("]),
  mutant("X24", "the first step of a group commit that changes persistent state sends its messages before the fsync",
    [held, "let sequence: number | undefined", "let sequence = this.latest === this.saved ? 0 : undefined"]),
  mutant("X26", "a leader that sends while it saves counts itself for its unsaved entries",
    [steps, "Uncounted(before, given)", "given"]),
  mutant("X27", "a leader counts the log in its memory as saved",
    [loop, "const { log } = held.saved.state", "const { log } = steps.server"]),
  mutant("X28", "a follower acknowledges entries while it saves them",
    sendsUnsavedIf(`server.role === "follower" && server.currentTerm === lastTerm(this.saved.state.log)`)),
  mutant("X29", "a candidate requests votes while it saves its term", sendsUnsavedIf(`server.role === "candidate"`)),
  mutant("X30", "a voter grants its vote while it saves that vote",
    sendsUnsavedIf(`server.role === "follower" && server.log === this.saved.state.log`)),
  mutant("X31", "a leader sends before its first entry is saved",
    [held, "MaySendUnsaved(s, lastTerm(this.saved.state.log))", "MaySendUnsaved(s, this.saved.state.currentTerm)"]),
  mutant("X12", "a failed save is treated as a success",
    [loop, "storage.save(record)", "Effect.ignore(storage.save(record))"]),
  mutant("X13", "a restart ignores the stored snapshot",
    [at("Replica"), "snapshot: persisted.snapshot ?? initial.snapshot", "snapshot: initial.snapshot"]),
  mutant("X14", "after a restart, the state machine starts empty despite a snapshot",
    [steps, "    this.state = this.#decodeSnapshot()\n  }", "    this.state = options.machine.init\n  }"]),
  mutant("X15", "an installed snapshot does not replace the state machine's state",
    [steps, "action !== \"SnapshotAction\")", "action === \"\")"]),
  mutant("X16", "the state machine applies the entry at commitIndex instead of the next entry",
    [loop, "const entry = entryAt(log, index)", "const entry = entryAt(steps.server.log, steps.server.commitIndex)"]),
  mutant("X17", "a restart reuses the trace numbers of steps that had sent messages",
    [at("Replica"), "yield* observer.resume(id, persisted?.sequence ?? 0)", "persisted?.sequence ?? 0"]),
  mutant("X18", "a client retries in a new session, although an attempt in the expired one may have taken effect",
    [clerk, "if (puts > 1 && !operations.isRead(operation))", "if (puts > 100 && !operations.isRead(operation))"]),
  mutant("X19", "a command that a server may have accepted is reported as not executed",
    [clerk, "puts === 0 ? operations.notDone", "puts <= 1 ? operations.notDone"]),
  mutant("X20", "the client library sends each retry as a new command",
    [
      clerk,
      "commandOf(s.client, seq), deadline)",
      "commandOf(s.client = Invoke(s.client, operation)!, s.client.seq), deadline)"
    ]),
  mutant("X21", "a follower's contact with its leader never times out",
    [timers, "timers.contact.set(electionTimeout.min)", "timers.contact.stop()"]),
  mutant("X22", "a leader sends only one heartbeat",
    [timers, "      if (name === \"heartbeat\") timers.heartbeat.set(heartbeatInterval)\n", ""]),
  mutant("X23", "a server whose disk has failed hangs instead of exiting",
    [at("Group"), "this.#fail(exit.cause)", "return"]),
  mutant("Q05", "a read does not wait until its read index is applied",
    [at("Reads"), "batch.index > lastApplied && !this.#isTimedOut(batch)", "false"],
    [at("Reads"), "if (batch.index > lastApplied) steps.aside(this.#redirect(read))\n        else ", ""]),
  mutant("X25", "a server that has lost its disk rejoins without an identity check",
    [keeper, "if (MayHaveForgotten(theirs, known)) {", "if (theirs.starts < 0) {"])
]
