// Follows real executions in the abstract Raft, and evaluates spec/proof on each step. No solver takes part.
import {
  configurationValue,
  Evaluator,
  logConstants,
  messageValue,
  serverValue,
  stepValue,
  Universe
} from "../../../../../check/models/proof/concrete/index.ts"
import { Modules } from "../../../../../check/models/proof/tla/index.ts"
import { source } from "../../../../../check/zoo/mutants/Workshop.ts"
import type { Execution, RealStep } from "./executions.ts"

const paths = ["Server", "Message", "World", "Properties"]
  .concat(["Logs", "Abstract", "Link", "Folds", "Reads"].map((name) => `proof/${name}`))
  .map((name) => `spec/${name}.tla`)

export const proofModules = (read = source) => new Modules(Object.fromEntries(paths.map((path) => [path, read(path)])))

export class Observer {
  readonly evaluator: Evaluator
  /** How often each rule, each abstract action and each special case has occurred. */
  readonly counts: Record<string, number> = {}
  universe: Universe
  /** The abstract state. */
  A
  #where = ""
  /** The log that each message is about. */
  #about = new Map()
  #explanation
  /** The longest committed log. */
  #G
  /** The constant Image of Folds.tla: the data of the first snapshot of each log. */
  #images = new Map()
  /** The operators that were false in the current evaluation, innermost first. */
  #falsehoods: Array<string> = []

  constructor(modules = proofModules()) {
    const Image = (l) => this.#images.get(l) ?? []
    const constants = { ...logConstants(() => this.universe), Image, ApplyAlone: () => true }
    this.evaluator = new Evaluator(modules, constants, (name, result) => {
      if (result === false) this.#falsehoods.push(name)
      else if (name === "Explanation") this.#explanation = result
    })
  }

  /** Throws at the first step that the link does not explain. `afterStep` gets the number of steps so far. */
  follow({ first, ids, name, steps }: Execution, afterStep?: (count: number) => void): void {
    this.universe = new Universe(ids, configurationValue({ voters: [first], learners: [] }))
    this.A = this.evaluator.call("Start")
    this.#G = this.universe.empty
    this.#about.clear()
    this.#images.clear()
    steps.forEach((step, n) => {
      this.#where = `${name}, step ${n + 1}, ${step.action} of ${step.before.id}`
      this.#take(step)
      afterStep?.(n + 1)
    })
  }

  /** Throws unless the operator is true of these arguments. */
  check(name: string, ...args): void {
    this.#falsehoods.length = 0
    if (this.evaluator.call(name, ...args) === true) return
    throw new Error(`${this.#where}: false: ${[...new Set(this.#falsehoods.toReversed())].join(", ")}`)
  }

  #count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1
  }

  #take({ action, before, message, step }: RealStep): void {
    const { A, evaluator, universe } = this
    const s = serverValue(before)
    const b = message === undefined ? universe.empty : this.#about.get(message)
    universe.include(step.server.currentTerm)

    // The proof of a rule assumes these two.
    this.check("Is", s, A)
    if (message !== undefined) this.check("Means", messageValue(message), b, A)
    this.check("Explained", A, s, message?.source ?? null, b, stepValue(step))
    // Explained has this lemma as a premise, and would hold trivially without it.
    if (this.#falsehoods.includes("FindsConfiguration")) throw new Error(`${this.#where}: false: FindsConfiguration`)

    const { after, does } = this.#explanation
    const l = after.log.at([before.id])
    for (const m of step.sends) this.#about.set(m, evaluator.call("About", messageValue(m), l, b))
    this.A = after

    if (action === "SnapshotAction") {
      const { log: { lastIncludedIndex }, snapshot: { data } } = step.server
      if (!this.#images.has(l.cuts[lastIncludedIndex])) this.#images.set(l.cuts[lastIncludedIndex], data)
      else this.#count("a second snapshot of one log")
      this.check("IsOwnImage", s, l, lastIncludedIndex, data)
    }
    this.check("KeepsImages", stepValue(step), this.#G)
    const commit = after.commit.at([before.id])
    if (commit.cuts.length > this.#G.cuts.length) this.#G = commit

    const isJoint = l.conf.last.value.voters.length === 2
    for (const name of Object.keys(does).filter((key) => does[key])) {
      this.#count(name)
      if (isJoint) this.#count(`${name} in a joint configuration`)
    }
    if (commit !== A.commit.at([before.id])) this.#count("Learns")
    if (!evaluator.call("\\preceq", A.log.at([before.id]), l)) this.#count("a truncation")
    if (does.Accepts && step.server.snapshot !== before.snapshot) this.#count("an installed snapshot")
    this.#count(action)
    this.#count("steps")
  }
}
