/**
 * Compares what servers do and what clients see with the model.
 *
 * `apply` sees the index and the log time, so the only order in which the machine can be its own model is the log's.
 * The history is linearizable if that order explains every answer and respects real time. This check needs no search,
 * and is always decided.
 */
import type { ServerId } from "../../../src/raft/Server.ts"
import type { ApplyContext } from "../../../src/replica/defineMachine.ts"
import { reasonOf } from "../../../src/replica/machine/reasons.ts"
import type { Audit } from "./Audit.ts"
import { difference, show } from "./difference.ts"
import { Finding } from "./Finding.ts"
import type { Model } from "./Model.ts"
import { outcomeDifference } from "./outcome.ts"
import type { Outcome } from "./outcome.ts"

/** A server, and the version that it runs. */
export interface Witness {
  readonly id: ServerId
  readonly version: Audit
}

/** How a submit ended. `refused`: the error says that the command never takes effect. */
export type Answer =
  | { readonly type: "returned"; readonly result: unknown }
  | { readonly type: "threw"; readonly message: string }
  | { readonly type: "refused" }

interface Submit {
  readonly command: unknown
  readonly text: string
  /** The number of applications up to its own. */
  position?: number
  isRefused?: true
}

export class Ledger {
  readonly #model: Model
  readonly #submits: Array<Submit> = []
  /** The number of applications that completed calls have seen. A later call must see them too. */
  #seen = 0

  constructor(model: Model) {
    this.#model = model
  }

  /** Returns the ticket that travels with the command, and tells it from an equal one. */
  submit(command: unknown, text: string): number {
    return this.#submits.push({ command, text }) - 1
  }

  /** A server is about to apply a command to `state`. The model goes first. */
  applies({ id, version }: Witness, ticket: number, state: unknown, context: ApplyContext, isMixed: boolean): void {
    const submit = this.#submits[ticket]!
    const { applications } = this.#model
    const what = () => `${id} applies ${show(submit.command)} at index ${context.index}`
    if (submit.isRefused) throw new Finding("AppliedOnce", `${what()}, although its submit was refused`)
    if (submit.position === undefined) {
      if (context.index <= (applications.at(-1)?.context.index ?? 0)) {
        throw new Finding("ReplicasAgree", `${what()}, which another server has passed without it`)
      }
      this.#model.apply(submit.command, submit.text, context, isMixed)
      submit.position = applications.length
    }
    const first = applications[submit.position - 1]!.context
    if (first.index !== context.index) {
      throw new Finding("AppliedOnce", `${what()}, although it was applied at index ${first.index}`)
    }
    const expected = this.#model.input(version, submit.position - 1, first)?.state
    const found = difference(first, context, "context") ?? difference(expected, state, "state")
    if (found === undefined) return
    throw new Finding("ReplicasAgree", `${what()} where ${found.path} is ${found.right} instead of ${found.left}`)
  }

  /** The server's call has ended. Its arguments were the model's. */
  applied({ id, version }: Witness, ticket: number, outcome: Outcome): void {
    const found = outcomeDifference(this.#outcome(version, ticket)!, outcome)
    if (found === undefined) return
    throw new Finding(
      "Deterministic",
      "apply is not deterministic: it depends on something besides its arguments, such as a variable outside the "
        + `state. For the same arguments, ${found.path} is ${found.right} at ${id} and ${found.left} in an earlier call`
    )
  }

  /** A submit has ended. It began before its application, so only its answer remains to be checked. */
  answered({ id, version }: Witness, ticket: number, answer: Answer): void {
    const submit = this.#submits[ticket]!
    const outcome = this.#outcome(version, ticket)
    const what = `the submit of ${show(submit.command)} at ${id}`
    if (answer.type === "refused") {
      submit.isRefused = true
      if (submit.position === undefined) return
      throw new Finding("AppliedOnce", `${what} was refused, although the command was applied`)
    }
    if (outcome === undefined) throw new Finding("AppliedOnce", `${what} has a result, but no server has applied it`)
    this.#seen = Math.max(this.#seen, submit.position!)
    const agrees = outcome.type === "returned"
      ? answer.type === "returned" && difference(outcome.result, answer.result, "result") === undefined
      : answer.type === "threw" && reasonOf(answer.message).includes(reasonOf(outcome.error).slice(0, 100))
    if (!agrees) throw new Finding("Linearizable", `${what} ends with ${show(answer)} instead of ${show(outcome)}`)
  }

  /** A read begins. The returned function takes the state that it has read. */
  read({ id, version }: Witness): (state: unknown) => void {
    const least = this.#seen
    return (state) => {
      // The earliest equal state constrains later reads least.
      for (let count = least; count <= this.#model.applications.length; count++) {
        const candidate = this.#model.after(version, count)?.migrated
        if (candidate === undefined || difference(candidate.state, state, "state") !== undefined) continue
        this.#seen = Math.max(this.#seen, count)
        return
      }
      const what = `a read at ${id} returns ${show(state)}`
      throw new Finding("Linearizable", `${what}, which is not the state after ${least} or more commands`)
    }
  }

  #outcome(version: Audit, ticket: number): Outcome | undefined {
    const { position } = this.#submits[ticket]!
    return position === undefined ? undefined : this.#model.after(version, position)?.outcome
  }
}
