/** Mistakes in how a server is run: what is saved when, what leaves when, who is answered, and what timers are worth. */
import type { Mutant } from "./Mutant.ts"

const at = (name: string): string => `src/shell/replica/${name}.ts`
const [requests, steps, timers, writer] = [at("Requests"), at("Steps"), at("Timers"), at("Writer")]
const clerk = "src/client/Clerk.ts"
const keeper = "src/shell/identity/IdentityStore.ts"

type Replaced = readonly [file: string, from: string, to: string]

const mutant = (id: string, title: string, ...edits: ReadonlyArray<Replaced>): Mutant => ({
  id, rule: "Runtime", title, edits: edits.map(([file, from, to]) => ({ file, from, to })), expected: []
})

/** Both places in which a deposed leader dismisses its clients: either alone makes up for the other. */
const dismissesNobody: ReadonlyArray<Replaced> = [
  [
    steps,
    "const deposed = wasLeader && server.role !== \"leader\" ? this.#options.deposed(this.#leader) : []",
    "const deposed: ReadonlyArray<PreparedReply> = []"
  ],
  [at("Loop"), "if (steps.server.role !== \"leader\") steps.aside(...requests.dismiss(steps.leader))", ""]
]
const beginsToCarryOut = "    const { afterwards, atOnce, record, saved } = groupCommit(this.#saved, steps)\n"

const noneBefore = "saved === before || sequence === number && afterwards.steps.length === 0"

export const runtimeMutants: ReadonlyArray<Mutant> = [
  // Who waits must outlive the leader's term for that, and hide, or it would be noticed as C12 is.
  mutant("C08", "whoever waits is answered by index, also when another leader's entry came there",
    ...dismissesNobody, [requests, "return this.#inFlight.size + this.#queued.length", "return 0"],
    [requests, "client.term === entry.term && reply", "reply"]),
  mutant("C09", "a client is answered before the entry is known to be on disk",
    [writer, beginsToCarryOut, `    for (const { answers } of steps) for (const told of answers) told()\n${beginsToCarryOut}`]),
  mutant("C12", "a leader that is deposed leaves its clients waiting", ...dismissesNobody),
  mutant("X04", "a timer that was set anew runs out all the same",
    [timers, "if (timers[name].epoch !== epoch) return false\n", ""]),
  mutant("X10", "messages leave before what they promise is saved",
    [writer, "saved === before ? atOnce : afterwards\n", "atOnce\n"]),
  mutant("X11", "of the steps that share a sync, the first one's state is saved",
    [writer, "} else if (!samePersistent(saved, effect.state)) {", "} else if (saved === before && !samePersistent(saved, effect.state)) {"]),
  mutant("X24", "with the steps that have nothing to save, the first that has speaks during the sync",
    [writer, "= saved === before ?", `= ${noneBefore} ?`], [writer, "(saved === before ?", `(${noneBefore} ?`]),
  mutant("X12", "a save that failed is taken for done",
    [writer, "this.#storage.save(record)", "Effect.ignore(this.#storage.save(record))"]),
  mutant("X13", "a restart finds its snapshot, and forgets it",
    [at("Replica"), "snapshot: persisted.snapshot ?? initial.snapshot", "snapshot: initial.snapshot"]),
  mutant("X14", "after a restart the machine begins empty, snapshot or not",
    [steps, "    this.state = this.#decodeSnapshot()\n  }", "    this.state = options.machine.init\n  }"]),
  mutant("X15", "a snapshot that arrives doesn't replace the machine",
    [steps, "action !== \"SnapshotAction\")", "action === \"\")"]),
  mutant("X16", "the machine is given the last entry committed, not the next",
    [at("Loop"), "const entry = entryAt(steps.server.log, index)", "const entry = entryAt(steps.server.log, steps.server.commitIndex)"]),
  mutant("X17", "after a restart, numbers of steps that had sent messages are used again",
    [at("Replica"), "yield* observer.resume(id, persisted?.sequence ?? 0)", "persisted?.sequence ?? 0"]),
  mutant("X18", "a command is asked anew after its session expired, though an attempt may have taken effect",
    [clerk, "if (puts > 1 && operation.op !== \"get\")", "if (puts > 100 && operation.op !== \"get\")"]),
  mutant("X19", "a command that one server may have taken is reported as not done",
    [clerk, "puts === 0 ? new Unavailable", "puts <= 1 ? new Unavailable"]),
  mutant("X20", "a command that is asked again is another one",
    [
      clerk,
      "commandOf(s.client, seq), deadline)",
      "commandOf(s.client = Invoke(s.client, operation)!, s.client.seq), deadline)"
    ]),
  mutant("X21", "who has heard a leader once never finds that it is gone",
    [timers, "timers.contact.set(electionTimeout.min)", "timers.contact.stop()"]),
  mutant("X22", "a leader's heart beats once",
    [timers, "      if (name === \"heartbeat\") timers.heartbeat.set(heartbeatInterval)\n", ""]),
  mutant("X23", "a server whose disk has failed says nothing any more, and doesn't end",
    [at("Replica"), "Effect.tapCause(fiber, (cause) => Deferred.failCause(failed, cause))", "fiber"]),
  mutant("Q05", "who reads is shown what is applied, though more was committed when the read began",
    [at("Reads"), "batch.index > lastApplied && !this.#isTimedOut(batch)", "false"],
    [at("Reads"), "if (batch.index > lastApplied) steps.aside(this.#redirect(read))\n        else ", ""]),
  mutant("X25", "nobody looks whether a server still has the disk that the others know",
    [keeper, "if (MayHaveForgotten(theirs, known)) {", "if (theirs.starts < 0) {"])
]
