/** One execution of an adapter's servers. It allows only the faults of their transport, and judges every reply. */
import type { Operation } from "../../linearizability/history/History.ts"
import { AdapterError } from "../adapter/Adapter.ts"
import type { Adapter } from "../adapter/Adapter.ts"
import { parseOutcome, parseTraits } from "../adapter/parseReply.ts"
import type { Outcome, Request, Reset, ServerId, State, Step, Traits } from "../adapter/protocol.ts"
import { ApplyJudge } from "./ApplyJudge.ts"
import { breachOf } from "./breachOf.ts"
import { Findings } from "./Findings.ts"
import { blank } from "./lines.ts"
import type { Line } from "./lines.ts"
import { Network } from "./Network.ts"
import type { Message } from "./Network.ts"
import { ReadJudge } from "./ReadJudge.ts"
import { StateJudge } from "./StateJudge.ts"
import { lossRules, nameOf } from "./Violation.ts"
import type { Rule, Violation } from "./Violation.ts"
import { WriteJudge } from "./WriteJudge.ts"

export type { Message } from "./Network.ts"

export interface Setup {
  readonly servers: number
  readonly seed: number
  /** Rules whose violations are only counted. */
  readonly aside?: Iterable<Rule> | undefined
  /** Whether the adapter's death in a step violates `Error` and ends the run. Otherwise the step throws. */
  readonly judgesDeath?: boolean | undefined
}

export interface Exchange {
  readonly step: Step
  readonly outcome: Outcome
  /** The message that the step delivers or loses. */
  readonly message?: Message | undefined
  /** Whether the run has added the step: a first start, or a consequence of a restart or a cut. */
  readonly entailed: boolean
}

export interface Counts {
  /** The terms with a leader. */
  readonly terms: number
  /** The highest commit index. */
  readonly committed: number
  /** The indexes at which a proposed value has been applied. */
  readonly applied: number
  readonly acked: number
  /** The reads that have begun. */
  readonly reads: number
  readonly readsAnswered: number
}

/** Ends an adapter that has failed, and adds the context to its failure. */
const explained = async (error: unknown, adapter: Adapter, requests: ReadonlyArray<Request>): Promise<unknown> => {
  if (!(error instanceof AdapterError)) return error
  await adapter.stop?.()
  return Object.assign(error, { requests, stderr: adapter.stderr?.() ?? "" })
}

const silence: Outcome = { sent: [], applied: [], acked: [] }

const resetOf = ({ seed, servers }: Setup): Reset => ({ op: "reset", servers, seed })

export class Run {
  readonly setup: Setup
  readonly traits: Traits
  readonly servers: ReadonlyArray<ServerId>
  readonly #adapter: Adapter
  readonly #steps: Array<Step> = []
  readonly #transcript: Array<Exchange> = []
  readonly #states = new Map<ServerId, State>()
  readonly #network: Network
  readonly #findings: Findings
  readonly #stateJudge: StateJudge
  readonly #applyJudge: ApplyJudge
  readonly #writeJudge: WriteJudge
  readonly #readJudge: ReadJudge
  #lastValue = 0
  #hasDied = false

  private constructor(adapter: Adapter, setup: Setup, traits: Traits) {
    this.setup = setup
    this.traits = traits
    this.servers = Array.from({ length: setup.servers }, (_, n) => n + 1)
    this.#adapter = adapter
    this.#network = new Network(traits.transport)
    this.#findings = new Findings(setup.aside ?? [])
    this.#stateJudge = new StateJudge(this.servers, this.#findings)
    this.#applyJudge = new ApplyJudge(this.#findings)
    this.#writeJudge = new WriteJudge(this.#findings)
    this.#readJudge = new ReadJudge(this.#findings, this.#writeJudge)
  }

  /** Resets the adapter and starts every server. This and every later step may throw an `AdapterError`. */
  static async begin(adapter: Adapter, setup: Setup): Promise<Run> {
    let traits: Traits
    try {
      traits = parseTraits(await adapter.ask(resetOf(setup)))
    } catch (error) {
      throw await explained(error, adapter, [resetOf(setup)])
    }
    const run = new Run(adapter, setup, traits)
    for (const server of run.servers) await run.#send({ op: "start", server }, true)
    return run
  }

  /** The steps that `do` has taken. After `begin` with the same setup, they repeat the run. */
  get steps(): ReadonlyArray<Step> {
    return this.#steps
  }
  /** Every request after the `reset`, with its reply. */
  get transcript(): ReadonlyArray<Exchange> {
    return this.#transcript
  }
  /** The oldest first. */
  get inFlight(): ReadonlyArray<Message> {
    return this.#network.inFlight
  }
  get deliverable(): ReadonlyArray<Message> {
    return this.#network.deliverable
  }
  /** The first violation of a rule that is not set aside. */
  get violation(): Violation | undefined {
    return this.#findings.first
  }
  /** The first violation that a client can see. */
  get loss(): Violation | undefined {
    return this.#findings.loss
  }
  /** By rule, including the rules that are set aside. */
  get violations(): ReadonlyMap<Rule, { readonly first: Violation; readonly count: number }> {
    return this.#findings.byRule
  }
  /** The input on which `lockstep conform` gives the verdict about the states. It is complete after `finish`. */
  get lines(): ReadonlyArray<Line> {
    return this.#stateJudge.lines
  }
  /** The next value that has not been proposed. */
  get nextValue(): number {
    return this.#lastValue + 1
  }
  get nextRead(): number {
    return this.#readJudge.last + 1
  }

  get counts(): Counts {
    const { acked, committed } = this.#writeJudge
    const { answered: readsAnswered, begun: reads } = this.#readJudge
    return { terms: this.#stateJudge.terms, committed, applied: this.#applyJudge.count, acked, reads, readsAnswered }
  }

  state(server: ServerId): State {
    return this.#states.get(server) ?? blank
  }

  /** The clients' history, for the model `kv-empty` of `lockstep verify`. */
  history(): ReadonlyArray<Operation> {
    return this.#writeJudge.history(this.#transcript.length)
  }

  /** Whether the traits, the transport and the messages in flight permit a step. */
  allows(step: Step): boolean {
    if (this.#hasDied || !this.servers.includes(step.server)) return false
    switch (step.op) {
      case "start":
        return this.traits.restart
      case "compact":
        return this.traits.compact
      case "read":
        return this.traits.reads !== undefined && Number.isSafeInteger(step.read) && step.read > this.#readJudge.last
      case "transfer":
        return this.traits.transfer === true && step.to !== step.server && this.servers.includes(step.to)
      case "tick":
        return Number.isSafeInteger(step.ms) && step.ms > 0
      case "propose":
        return Number.isSafeInteger(step.value) && step.value > 0 && !this.#writeJudge.has(step.value)
      case "cut":
        return this.traits.transport === "connections" && step.peer !== step.server && this.servers.includes(step.peer)
      case "deliver": {
        const message = this.#network.message(step.id)
        return message?.to === step.server && this.#network.mayDeliver(message, step.keep === true)
      }
      case "lose": {
        const message = this.#network.message(step.id)
        return message !== undefined && this.#network.loss(message).server === step.server
      }
    }
  }

  /**
   * Takes a step, and the steps that it entails on this transport. A step that is not allowed does nothing and returns
   * false, so any list of steps is a legal run. The run can go on after a violation.
   */
  async do(step: Step): Promise<boolean> {
    if (!this.allows(step)) return false
    this.#steps.push(step)
    if (step.op === "start") await this.#restart(step.server)
    else if (step.op === "cut") await this.#cut(step.server, step.peer)
    else if (step.op === "lose" && this.traits.transport === "connections") {
      await this.#cut(step.server, this.#network.message(step.id)!.to)
    } else await this.#send(step, false)
    return true
  }

  deliver({ id, to }: Message, keep = false): Promise<boolean> {
    return this.do({ op: "deliver", server: to, id, ...keep ? { keep } : {} })
  }
  lose(message: Message): Promise<boolean> {
    return this.do(this.#network.loss(message))
  }
  tick(server: ServerId, ms: number): Promise<boolean> {
    return this.do({ op: "tick", server, ms: Math.ceil(ms) })
  }
  propose(server: ServerId): Promise<boolean> {
    return this.do({ op: "propose", server, value: this.nextValue })
  }
  read(server: ServerId): Promise<boolean> {
    return this.do({ op: "read", server, read: this.nextRead })
  }
  transfer(server: ServerId, to: ServerId): Promise<boolean> {
    return this.do({ op: "transfer", server, to })
  }
  restart(server: ServerId): Promise<boolean> {
    return this.do({ op: "start", server })
  }
  compact(server: ServerId): Promise<boolean> {
    return this.do({ op: "compact", server })
  }
  cut(server: ServerId, peer: ServerId): Promise<boolean> {
    return this.do({ op: "cut", server, peer })
  }

  /** Adds a violation that no single reply shows. */
  report(violation: Violation): void {
    this.#findings.add(violation)
  }

  /** Judges the changes that no message has exposed yet, and the history. Call it after the last step. */
  finish(): Violation | undefined {
    this.#stateJudge.finish()
    // After the loss of a write, the history would only repeat the finding.
    if (!lossRules.some((rule) => rule !== "StaleRead" && this.violations.has(rule))) {
      this.#writeJudge.finish(this.#transcript.at(-1)!.step.server, this.#transcript.length - 1)
    }
    return this.violation
  }

  async #loseAll(messages: ReadonlyArray<Message>): Promise<void> {
    for (const message of messages) await this.#send(this.#network.loss(message), true)
  }

  async #cut(server: ServerId, peer: ServerId): Promise<void> {
    await this.#loseAll(this.#network.between(server, peer))
    await this.#send({ op: "cut", server, peer }, false)
    await this.#send({ op: "cut", server: peer, peer: server }, true)
  }

  async #restart(server: ServerId): Promise<void> {
    const { transport } = this.traits
    let doomed = transport === "datagrams" ? [] : this.#network.around(server)
    if (transport === "connections") {
      await this.#loseAll(doomed)
      for (const peer of this.servers) {
        if (peer !== server) await this.#send({ op: "cut", server: peer, peer: server }, true)
      }
      doomed = this.inFlight.filter(({ from }) => from === server)
    }
    await this.#send({ op: "start", server }, false)
    await this.#loseAll(doomed)
  }

  async #send(step: Step, entailed: boolean): Promise<void> {
    const { server } = step
    const at = this.#transcript.length
    const message = "id" in step ? this.#network.message(step.id) : undefined
    if (this.#hasDied) {
      // A replay needs the step that has entailed the fatal one.
      if (!entailed) this.#transcript.push({ step, outcome: silence, message, entailed })
      return
    }
    if (message !== undefined && !(step.op === "deliver" && step.keep === true)) this.#network.remove(message)
    try {
      const reply = await this.#adapter.ask(step)
      const breach = breachOf(reply)
      const parsed = parseOutcome(
        breach ? { ...reply, breach: undefined } : reply,
        this.servers.length,
        this.#states.get(server)
      )
      const outcome = breach ? { ...parsed, breach } : parsed
      this.#transcript.push({ step, outcome, message, entailed })
      for (const sent of outcome.sent) this.#network.add({ ...sent, from: server, step: at })
      this.#judge(step, outcome, at)
    } catch (error) {
      const earlier = this.#transcript.slice(0, at).map((exchange) => exchange.step)
      const failure = await explained(error, this.#adapter, [resetOf(this.setup), ...earlier, step])
      if (!(this.setup.judgesDeath && failure instanceof AdapterError && failure.failure === "died")) throw failure
      this.#hasDied = true
      this.#transcript.push({ step, outcome: { ...silence, error: failure.message }, message, entailed })
      const reason = `${nameOf(server)} fails: ${failure.message}`
      // No run can go on after a death, so a death counts even if `Error` is set aside.
      this.#findings.first ??= { rule: "Error", server, reason, step: at, stderr: failure.stderr }
    }
  }

  #judge(step: Step, outcome: Outcome, at: number): void {
    const { op, server } = step
    const before = this.state(server)
    const { breach, error, state = before } = outcome
    if (breach !== undefined) {
      const reason = `${nameOf(server)} ${breach.action}`
      this.#findings.add({ rule: "Step", server, reason, step: at, ...breach.step < at && { against: breach.step } })
    }
    if (error !== undefined) {
      this.#findings.add({ rule: "Error", server, reason: `${nameOf(server)} fails: ${error}`, step: at })
    }
    if (op === "propose") {
      this.#lastValue = Math.max(this.#lastValue, step.value)
      this.#writeJudge.propose(step.value, at)
    }
    this.#states.set(server, state)
    this.#stateJudge.add(server, state, outcome, at, op === "start" && outcome.state !== undefined)
    this.#writeJudge.add(server, op === "start" ? 0 : before.commit, state, outcome, at)
    this.#applyJudge.add(step, before, outcome, this.#writeJudge.committed, at)
    this.#readJudge.add(step, state, outcome, at)
  }
}
