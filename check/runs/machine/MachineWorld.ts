/** Simulated servers that run a user's machine through `startReplica`, and report to a ledger. */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import type { ServerId } from "../../../src/raft/Server.ts"
import type { ApplyContext } from "../../../src/replica/defineMachine.ts"
import type { SubmitError } from "../../../src/replica/node/errors.ts"
import { reasonOf } from "../../../src/replica/machine/reasons.ts"
import type { EffectNode } from "../../../src/replica/node/makeNode.ts"
import { startReplica } from "../../../src/replica/node/startReplica.ts"
import type { Configuration } from "../../../src/shell/Configuration.ts"
import { Observer } from "../../../src/shell/replica/Observer.ts"
import { Storage } from "../../../src/shell/Storage.ts"
import type { StorageError } from "../../../src/shell/Storage.ts"
import { Transport } from "../../../src/shell/Transport.ts"
import type { Taken } from "../../models/scenarios/cluster/Cluster.ts"
import { Machines } from "../simulation/replicas/Machines.ts"
import type { Life, MachinesOptions, Serving } from "../simulation/replicas/Machines.ts"
import { Observed } from "../simulation/replicas/Observed.ts"
import type { AnyMachine, Audit } from "./Audit.ts"
import { show } from "./difference.ts"
import { Finding } from "./Finding.ts"
import type { Ledger, Witness } from "./Ledger.ts"
import type { Subject } from "./Model.ts"
import { outcomeOf } from "./outcome.ts"
import { formsOf } from "./upgrade.ts"

interface Ticketed {
  readonly ticket: number
  readonly command: unknown
}

interface Program extends Serving, Witness {
  readonly node: EffectNode<unknown, Ticketed, unknown>
  readonly life: Life<Program>
}

/** Checks Raft's own properties, and counts elections and snapshots. */
class ObservedLog extends Observed {
  /** The index of the first command. An earlier snapshot tests nothing of the machine. */
  firstCommand = Infinity

  protected override applies({ action, before, step: { server } }: Taken): void {
    if (action === "RestartAction") return
    if (server.role === "leader" && before.role !== "leader") this.hear.count("elections")
    if (server.snapshot === before.snapshot || server.log.lastIncludedIndex < this.firstCommand) return
    this.hear.count(action === "SnapshotAction" ? "snapshotsTaken" : "snapshotsInstalled")
  }
}

export class MachineWorld extends Machines<Program> {
  readonly #configuration: Configuration
  readonly #subject: Subject
  readonly #ledger: Ledger
  readonly #observed: ObservedLog
  /** The servers whose next start is with the previous version. */
  readonly #old: Set<ServerId>
  /** The submits and reads that have not ended, each with the life of its server. */
  readonly #calls = new Set<{ readonly life: Life<Program> }>()
  /** What a check or the user's `mayThrow` has thrown, if that ended the run. */
  #thrown: { readonly error: unknown } | undefined

  constructor(configuration: Configuration, subject: Subject, ledger: Ledger, options: MachinesOptions) {
    super(configuration.servers, options)
    this.#configuration = configuration
    this.#subject = subject
    this.#ledger = ledger
    this.#old = new Set(subject.previous === undefined ? [] : this.ids)
    this.#observed = new ObservedLog(this.ids, configuration.settings, {
      count: (what) => this.happens(what),
      step: () => {},
      violation: ({ detail, property }) => this.violate(property, detail)
    })
  }

  /** Throws the first finding. */
  run(story: Effect.Effect<void>, limit: number): void {
    const violation = this.tellStory(story, limit)
    if (this.#thrown !== undefined) throw this.#thrown.error
    if (violation === undefined) return
    // A server that cannot decode an entry stops before it calls `apply`.
    const stop = this.#subject.previous && /version \d+ of \S+ cannot .*/.exec(violation.detail)
    if (stop) throw new Finding("Upgrade", `a server stops during the upgrade: ${stop[0]}`)
    throw new Finding(violation.property, `${violation.property}: ${violation.detail}`)
  }

  override get leading(): ServerId | undefined {
    const leaders = [...this.#observed.servers.values()].filter(({ id, role }) => role === "leader" && this.program(id))
    return leaders.sort((a, b) => b.currentTerm - a.currentTerm)[0]?.id
  }

  /** Whether every call has ended, or its server has. */
  get isIdle(): boolean {
    return this.#calls.values().every(({ life }) => life.over)
  }

  /** Restarts the server with the new version. */
  upgrade(id: ServerId): void {
    if (!this.#old.delete(id)) return
    this.crash(id, "kill")
    this.start(id)
  }

  /** Submits a command that was generated for `author`, at the first server from `place` on that can take it. */
  submit(place: number, author: Audit, generated: unknown): void {
    this.#checked(() => {
      const text = author.encode(generated)
      const forms = formsOf(generated, author, this.#subject.current)
      const programs = this.ids.map((_, n) => this.program(this.ids[(place + n) % this.ids.length]!))
      const program = programs.find((one) => one !== undefined && forms.has(one.version))
      if (program === undefined) return
      const command = forms.get(program.version)
      const ticket = this.#ledger.submit(generated, text)
      this.#call(program, program.node.submit({ ticket, command }), {
        onSuccess: (result) => this.#ledger.answered(program, ticket, { type: "returned", result }),
        onFailure: (error) => {
          if (error._tag === "InvalidCommand") {
            throw new Finding("CommandFits", `the generated command ${show(generated)} is invalid: ${error.reason}`)
          }
          if (error._tag === "CommandFailed") {
            return this.#ledger.answered(program, ticket, { type: "threw", message: error.reason })
          }
          this.happens("unanswered")
          if (!error.mayHaveTakenEffect) this.#ledger.answered(program, ticket, { type: "refused" })
        }
      })
    })
  }

  /** Reads at the server, if it is up. */
  read(id: ServerId, onRead: () => void = () => {}): void {
    const program = this.program(id)
    if (program === undefined) return
    const check = this.#ledger.read(program)
    this.#call(program, program.node.read((state) => state), {
      onSuccess: (state) => {
        check(state)
        this.happens("reads")
        onRead()
      },
      onFailure: () => {}
    })
  }

  #call(
    { id, life }: Program,
    work: Effect.Effect<unknown, SubmitError>,
    handlers: { readonly onSuccess: (value: unknown) => void; readonly onFailure: (error: SubmitError) => void }
  ): void {
    const call = { life }
    this.#calls.add(call)
    const end = (check: () => void): void => {
      this.#calls.delete(call)
      if (!life.over) this.#checked(check)
    }
    const checked = Effect.match(work, {
      onSuccess: (value) => end(() => handlers.onSuccess(value)),
      onFailure: (error) => end(() => handlers.onFailure(error))
    })
    this.does(
      id,
      life,
      Effect.catchCause(
        checked,
        (cause) =>
          Effect.sync(() => end(() => this.violate("Exception", `a call at ${id}: ${reasonOf(Cause.squash(cause))}`)))
      )
    )
  }

  /** A check that throws ends the run. */
  #checked(check: () => void): void {
    if (this.violation !== undefined) return
    try {
      check()
    } catch (error) {
      this.#thrown = { error }
      this.violate("Finding", reasonOf(error))
    }
  }

  /** The user's machine, with a ticket in each command and every call of `apply` reported. */
  #watched(witness: Witness, life: Life<Program>, audit: Audit = witness.version): AnyMachine {
    const { machine, previous } = audit
    const applies = (ticket: number, state: unknown, context: ApplyContext): void => {
      this.#ledger.applies(witness, ticket, state, context, this.#old.size > 0)
      if (witness.version.applier(context.version) === audit) return
      const entry = `entry ${context.index} of version ${context.version}`
      throw new Finding("ReplicasAgree", `${witness.id} applies ${entry} with version ${machine.version}`)
    }
    const apply = (state: unknown, ticketed: unknown, context: ApplyContext): readonly [unknown, unknown] => {
      const { command, ticket } = ticketed as Ticketed
      this.#observed.firstCommand = Math.min(this.#observed.firstCommand, context.index)
      if (!life.over) this.#checked(() => applies(ticket, state, context))
      if (this.violation !== undefined) throw new Error("the simulation has ended")
      const outcome = outcomeOf(() => machine.apply(state, command, context))
      if (!life.over) this.#checked(() => this.#ledger.applied(witness, ticket, outcome))
      if (outcome.type === "threw") throw outcome.error
      return [outcome.state, outcome.result]
    }
    const earlier = previous && { previous: this.#watched(witness, life, previous) }
    return { ...machine, ...earlier, command: Schema.Struct({ ticket: Schema.Int, command: machine.command }), apply }
  }

  protected override begin(id: ServerId, life: Life<Program>): Effect.Effect<never, StorageError> {
    const configuration = this.#configuration
    const { observer, storage, transport } = this.surroundings(id, life, { configuration, observed: this.#observed })
    const witness = { id, version: this.#old.has(id) ? this.#subject.previous! : this.#subject.current }
    return startReplica(this.#watched(witness, life), id, configuration).pipe(
      Effect.flatMap(({ node, replica: { failed, reconfigure, snapshot, transfer } }) => {
        const ask = () => Effect.die("the simulation has no client of the store")
        return this.serves(life, { ...witness, node, life, ask, failed, reconfigure, snapshot, transfer })
      }),
      Effect.provideServiceEffect(Storage, storage),
      Effect.provideService(Transport, { ...transport, mail: this.mail(id, life) }),
      Effect.provideService(Observer, observer),
      Scope.provide(life.scope)
    )
  }

  protected override underWay(id: ServerId): number {
    return this.#observed.underWay(id)
  }

  protected override finish(): void {
    this.#observed.finish()
  }

  // Nodes talk to each other by mail, so these hooks for the store's clients are never called.

  protected override asks(): void {}

  protected override hears(): void {}

  protected override answers(): void {}
}
