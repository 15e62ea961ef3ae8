/** One action of the user: its arguments in a state, and the meaning of its results. */
import { isRecord } from "../values/defect.ts"
import { ProtocolError, show } from "../values/index.ts"
import { listOf } from "./Protocol.ts"
import type { Action, Each } from "./Protocol.ts"
import { Returns } from "./Returns.ts"
import type { Source } from "./Source.ts"

type List = ReadonlyArray<unknown>

/** Each combination of one value from each domain. */
export const combinations = (domains: ReadonlyArray<List>): ReadonlyArray<List> => {
  const all: Array<List> = []
  const args: Array<unknown> = domains.map(() => null)
  const choose = (k: number): void => {
    if (k === domains.length) all.push(args.slice())
    else for (args[k] of domains[k]!) choose(k + 1)
  }
  choose(0)
  return all
}

export class Caller<S extends object> {
  readonly name: string
  readonly step: (state: S, ...args: List) => unknown
  /** The values of each argument, if no domain depends on the state. */
  readonly fixed: ReadonlyArray<List> | undefined
  wasEnabled = false
  returnedUndefined = false
  readonly domains: Each<S>["domains"]
  private readonly returns: Returns

  /** @internal The published declarations must not import the types of the parser. */
  constructor(name: string, action: Action<S>, sourceOf: (user: object) => Source) {
    const { domains, step } = typeof action === "function" ? { domains: [], step: action } : action
    this.name = name
    this.domains = domains
    this.step = step as typeof this.step
    this.fixed = domains.some((domain) => typeof domain === "function") ? undefined : domains.map(listOf)
    this.returns = new Returns(sourceOf(step))
    const useless = this.returns.useless()
    if (useless !== undefined) throw new ProtocolError(`action ${name}: the result of \`${useless}\` is not returned`)
  }

  get notes(): ReadonlyArray<string> {
    const unused = this.returns.unused()
    return unused === undefined ? [] : [`${this.name} does not use the result of \`${unused}\`: is a return missing?`]
  }

  /** Whether a forgotten `return` may be the reason why the action has had no step. */
  get isSuspect(): boolean {
    return !this.wasEnabled && this.returnedUndefined && !this.returns.areVisible()
  }

  domainsIn(object: S): ReadonlyArray<List> {
    return this.domains.map((domain) => listOf(typeof domain === "function" ? domain(object) : domain))
  }

  /** Whether an outcome is a step. Throws if it is no outcome. */
  isChange(outcome: unknown): outcome is Readonly<Record<string, unknown>> {
    if (outcome === undefined && !this.returnedUndefined) {
      const last = this.returns.forgotten()
      if (last !== undefined) {
        throw new ProtocolError(`the result is undefined, and no return follows \`${last}\`: return a record or false`)
      }
      this.returnedUndefined = true
    }
    if (!outcome) return false
    if (typeof outcome === "object" && isRecord(outcome)) return this.wasEnabled = true
    const wanted = "return the changed variables, an array of such, or false"
    throw new ProtocolError(`the result is ${describeResult(outcome)}: ${wanted}`)
  }
}

/** Describes what a function of the user returned. The rejection of a promise is dropped: the promise is the error. */
export const describeResult = (result: unknown): string => {
  if (result instanceof Promise) {
    result.catch(() => {})
    return "a promise (the function must not be async)"
  }
  if (typeof result === "function") return "a function"
  if (typeof result !== "object" || result === null) return show(result)
  return Symbol.iterator in result && "next" in result ? "an iterator" : `an instance of ${result.constructor?.name}`
}
