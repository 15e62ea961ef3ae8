/**
 * Lets helpers expand nodes that are further back in the queue. The search keeps its order and never waits: it expands a
 * node itself unless a reply has come. So its states and counterexamples are those of one thread.
 */
import type { Check } from "../twin/index.ts"
import { NeedsPlainObjects } from "../twin/Machine.ts"
import type { Take } from "../twin/Twin.ts"
import { Channel } from "../values/Channel.ts"
import { ProtocolError } from "../values/index.ts"
import { firstTruth, isChecked, isNotable, mostTruths } from "./Helper.ts"
import type { Evaluator, Expansions, Failure, Job } from "./Helper.ts"

/** The connection to a helper. Replies come in the order of the jobs, or never. */
export interface Port {
  readonly send: (job: Job) => void
  readonly poll: () => Expansions | Failure | undefined
}

/** The queue of a search. */
interface Queue<S extends object> extends Evaluator<S> {
  readonly nodes: number
  readonly stateOf: (node: number) => number
  readonly isOutside: (node: number) => boolean
}

interface Link {
  readonly port: Port
  readonly channel: Channel
  readonly pending: Array<Job>
}

/** A node's part of a reply. */
interface Expansion {
  readonly job: Job
  readonly reply: Expansions
  readonly index: number
  readonly flagsAt: number
}

/** What a helper has done for a node: nothing, its steps, or also its audit for symmetry. */
export type Done = "nothing" | "steps" | "audit"

const [nodesPerJob, jobsPerHelper, nodesPerPoll] = [256, 3, 32]
/** A job starts so many nodes behind the head of the queue. In a shorter queue, it is at the end. */
const [usualLead, leastLead] = [4096, 512]

const differs = (): ProtocolError =>
  new ProtocolError("two threads have different results in one state: each must load the same pure protocol")

export class Lookahead<S extends object> {
  /** The number of nodes whose steps came from a helper. */
  used = 0
  private readonly queue: Queue<S>
  private readonly links: Set<Link>
  private readonly ready = new Map<number, Expansion>()
  private calls = 0
  private firstUnassigned = 0
  private failure: Error | undefined
  /** The target of the step that the search is taking, and its flags. */
  private target = -1
  private flags = 0

  constructor(queue: Queue<S>, ports: ReadonlyArray<Port>) {
    this.queue = queue
    this.links = new Set(ports.map((port) => ({ port, channel: new Channel(), pending: [] })))
  }

  /** Takes a node's steps, if a helper has found them. */
  expand(node: number, take: Take): Done {
    if (this.calls++ % nodesPerPoll === 0) { for (const link of this.links) this.serve(link, node) }
    const expansion = this.ready.get(node)
    if (expansion === undefined) return "nothing"
    this.ready.delete(node)
    const { flagsAt, index, job, reply: { ends, flags, steps } } = expansion
    const { twin, twin: { states: { notable, suspicions } } } = this.queue
    // The job was not audited for a suspicion that has arisen since.
    if (job.suspicions !== suspicions.bits) return "nothing"
    const from = this.queue.stateOf(node)
    // The first node of each job is also expanded here.
    const taken: Array<number> | undefined = index === 0 ? [] : undefined
    if (flags[flagsAt]! & isNotable) notable.add(from)
    let at = flagsAt + 2
    twin.adopt(from, steps.subarray(index === 0 ? 0 : ends[index - 1], ends[index]), (label, to) => {
      this.target = to
      this.flags = job.suspicions === suspicions.bits ? flags[at++]! : 0
      if (this.flags & isNotable) notable.add(to)
      taken?.push(label, to)
      if (taken !== undefined) this.compareTruths(to)
      take(label, to)
    })
    if (taken !== undefined) this.compareSteps(from, taken)
    this.used++
    return job.auditsSymmetry ? "audit" : "steps"
  }

  /** A predicate's truth in a state that the search has just reached, if a helper has evaluated it. */
  truthOf(check: Check, state: number): boolean | undefined {
    if (state !== this.target || (this.flags & isChecked) === 0) return undefined
    const k = this.queue.ofStates.indexOf(check)
    return k < 0 || k >= mostTruths ? undefined : (this.flags & firstTruth << k) !== 0
  }

  /** Throws what a helper's audit has found. The search has repeated that job, but its own sample may differ. */
  refuseFailure(): void {
    if (this.failure !== undefined) throw this.failure
  }

  private compareTruths(state: number): void {
    for (const check of this.queue.ofStates) {
      const truth = this.truthOf(check, state)
      if (truth !== undefined && truth !== check.holds(state)) throw differs()
    }
  }

  private compareSteps(from: number, taken: ReadonlyArray<number>): void {
    const own: Array<number> = []
    this.queue.twin.peek(from, (label, to) => own.push(label, to))
    if (own.join() !== taken.join()) throw differs()
  }

  private serve(link: Link, head: number): void {
    for (let reply = link.port.poll(); reply !== undefined; reply = link.port.poll()) {
      if ("failure" in reply) return this.fail(link, reply)
      this.accept(link, reply, head)
    }
    while (link.pending.length < jobsPerHelper) {
      const last = this.queue.nodes - nodesPerJob
      const first = Math.max(this.firstUnassigned, Math.min(head + usualLead, last))
      if (first > last || first < head + leastLead) return
      this.assign(link, first)
    }
  }

  private fail(link: Link, reply: Failure): void {
    this.links.delete(link)
    if (reply.failure === "refusal") this.failure ??= new ProtocolError(reply.message)
    if (reply.failure === "needsPlainObjects") this.failure ??= new NeedsPlainObjects()
  }

  private assign({ channel, pending, port }: Link, first: number): void {
    const { queue, queue: { twin: { states, states: { width } } } } = this
    const nodes = Array.from({ length: nodesPerJob }, (_, k) => first + k).filter((node) => !queue.isOutside(node))
    const rows = new Int32Array(nodes.length * width)
    nodes.forEach((node, k) => {
      const state = queue.stateOf(node)
      for (let place = 0; place < width; place++) rows[k * width + place] = channel.send(states.part(state, place))
    })
    const auditsSymmetry = queue.symmetry?.isSampled ?? false
    const job = { values: channel.flush(), nodes, rows, auditsSymmetry, suspicions: states.suspicions.bits }
    pending.push(job)
    port.send(job)
    this.firstUnassigned = first + nodesPerJob
  }

  private accept({ channel, pending }: Link, reply: Expansions, head: number): void {
    const job = pending.shift()!
    const { actions, flags, steps } = reply
    const { callers, states } = this.queue.twin
    if (actions.length !== callers.length) throw differs()
    channel.learn(reply.values)
    for (let at = 0; at < steps.length;) {
      steps[at] = channel.receive(steps[at++]!)
      for (let left = steps[at++]!; left > 0; left--, at += 2) steps[at + 1] = channel.receive(steps[at + 1]!)
    }
    callers.forEach((caller, k) => {
      caller.wasEnabled ||= actions[k]!.wasEnabled
      caller.returnedUndefined ||= actions[k]!.returnedUndefined
    })
    states.hasSkippedAudits ||= reply.hasSkippedAudits
    states.suspicions.merge(reply.suspicions)
    // A late reply is of no use without its first node, which is the one that is compared.
    if (job.nodes[0]! < head) return
    let flagsAt = 0
    job.nodes.forEach((node, index) => {
      this.ready.set(node, { job, reply, index, flagsAt })
      flagsAt += 2 + flags[flagsAt + 1]!
    })
  }
}
