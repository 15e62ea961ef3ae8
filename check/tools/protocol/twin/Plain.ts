/** Runs the user's functions as a program in Node would: on the objects that `init` and earlier actions have made. */
import { changes, numberOf, ProtocolError, valueOf } from "../values/index.ts"
import { lookingUp, withWatchedLookups } from "./byValue.ts"
import { Caller, combinations } from "./Caller.ts"
import { withoutChance, withoutRarerChance } from "./chance.ts"
import { changedInPlace, impure, isRefusedWrite, refusalIn } from "./guards.ts"
import { isOutOfMemory, Thrown } from "./Machine.ts"
import type { Protocol } from "./Protocol.ts"
import { readsByName } from "./readsByName.ts"
import { Sources } from "./Sources.ts"
import { States } from "./States.ts"
import { validate } from "./validate.ts"

/** The user's object for a state, and the numbers of its variables' values. */
export interface PlainState<S> {
  readonly object: S
  readonly row: Int32Array
}

export interface PlainStep<S> extends PlainState<S> {
  readonly label: number
  readonly args: ReadonlyArray<unknown>
  /** The step changes no value, and exists only because a lookup compares by identity. It may add a duplicate. */
  readonly isHidden?: true
}

/** A predicate or mapping of the user. Only a step property has `after`. */
export interface Observer<S> {
  readonly name: string
  readonly evaluate: (state: S, after: S) => number
  /** The function to which `evaluate` passes its states, if it does nothing else with them. */
  readonly user?: object
  /** The result 0 ends the search as a violation. */
  readonly isInvariant?: boolean
}

type Result<R> = R | Thrown

/** Of each function, the first calls are audited, and later one call in `callsPerAudit`. */
const [firstAudits, callsPerAudit] = [100, 512]

const keyOf = ({ label, row }: PlainStep<unknown>): string => `${label} ${row.join()}`
const textOf = (result: Result<number | ReadonlyArray<PlainStep<unknown>>>): string =>
  result instanceof Thrown ? "throws" : typeof result === "number" ? `${result}` : result.map(keyOf).join(";")

const missed = (name: string, miss: string): ProtocolError =>
  new ProtocolError(
    `${name}: in Node, ${miss} compares by identity and misses an equal value, which changes the result: `
      + "pass the record through same() where it is added and where it is looked up, or compare its fields"
  )

export class Plain<S extends object> {
  readonly states: States<S>
  readonly callers: ReadonlyArray<Caller<S>>
  readonly init: ReadonlyArray<PlainState<S>>
  /** A function that compares a value with a constant object, which only Node can do: no sample suffices. */
  readonly comparerWithConstant: string | undefined
  /** For each function of which Node lacks a step or a violation, a lookup that causes this. */
  private readonly lost = new Map<string, string>()
  private readonly fixed: ReadonlyArray<ReadonlyArray<ReadonlyArray<unknown>> | undefined>
  private readonly calls = new Map<object, number>()
  private readonly sources: Sources<S>
  private isGuarded = false

  constructor(protocol: Protocol<S>) {
    validate(protocol)
    const { actions, init } = protocol
    const states = this.states = new States(init[0]!)
    const sources = this.sources = new Sources(protocol)
    sources.refuseLostResults()
    this.comparerWithConstant = sources.comparerWithConstant()
    this.callers = Object.entries(actions).map(([name, action]) => new Caller(name, action, sources.of))
    this.fixed = this.callers.map(({ fixed }) => fixed && combinations(fixed))
    this.init = init.map((object, k) => ({ object, row: states.row(states.initial(object, `init[${k}]`)) }))
  }

  /** The assumption that the result rests on, if any. */
  get notes(): ReadonlyArray<string> {
    if (this.lost.size === 0) return []
    const lookups = [...this.lost].map(([name, miss]) => `${miss} in ${name}`).join(", ")
    return [
      `assumes that the state's Sets and Maps look up records by value: in plain Node, ${lookups} would miss, and `
      + "steps or a violation would vanish; pass the records through same() where they are added and looked up"
    ]
  }

  /** Whether a function of the user only reads variables by name from its parameter at this position. */
  readsByName(user: object, position: number): boolean {
    return readsByName(this.sources.of(user).code, position, this.states.variables)
  }

  /** Installs the guards of all calls within `work`. */
  guarded<R>(work: () => R): R {
    if (this.isGuarded) return work()
    this.isGuarded = true
    try {
      return withoutRarerChance(() => withWatchedLookups(work))
    } finally {
      this.isGuarded = false
    }
  }

  /** Throws a `Thrown` or a `ProtocolError`. */
  steps(from: PlainState<S>): ReadonlyArray<PlainStep<S>> {
    return this.guarded(() => this.callers.flatMap((_, k) => this.stepsOf(k, from)))
  }

  /** Throws a `Thrown` or a `ProtocolError`. */
  result(observer: Observer<S>, ...objects: ReadonlyArray<S>): number {
    const attempt = ([state, after]: ReadonlyArray<S>): Result<number> =>
      this.attempt(observer.name, () => observer.evaluate(state!, after!), () => -1)
    const result = this.guarded(() => {
      const [inNode, miss] = lookingUp(objects, false, () => attempt(objects))
      this.audit(observer, observer.name, inNode, objects, attempt)
      if (miss === undefined) return inNode
      const [byValue] = lookingUp(objects, true, () => attempt(objects))
      if (textOf(byValue) === textOf(inNode)) return inNode
      // A violation that only lookups by value show is tolerated, since it cannot give a false pass.
      if (!(observer.isInvariant && inNode === 1 && byValue === 0)) throw missed(observer.name, miss)
      this.lost.set(observer.name, miss)
      return byValue
    })
    if (result instanceof Thrown) throw result
    return result
  }

  /** Throws if the object no longer has the values of its row. */
  refuseChanges({ object, row }: PlainState<S>): void {
    const { variables } = this.states
    const added = Object.keys(object).find((name) => !this.states.places.has(name))
    if (added !== undefined) throw changedInPlace(added)
    variables.forEach((name, place) => {
      let path: string | undefined = name
      try {
        path = this.changedPath(name, object[name as keyof S], row, place)
      } catch (error) {
        // Otherwise the variable no longer holds a value, so it has changed.
        if (isOutOfMemory(error)) throw error
      }
      if (path !== undefined) throw changedInPlace(path)
    })
  }

  /** Where a variable's value differs from the one in the row, if it does. */
  protected changedPath(name: string, value: unknown, row: Int32Array, place: number): string | undefined {
    return numberOf(value, row[place]) === row[place]
      ? undefined
      : changes(valueOf(row[place]!), value, name, 0)[0]!.path
  }

  protected setVariable(name: string, value: unknown, row: Int32Array, place: number): void {
    row[place] = numberOf(value, row[place], name)
  }

  /** The steps of one action. The guards must be installed. */
  stepsOf(action: number, from: PlainState<S>): ReadonlyArray<PlainStep<S>> {
    const caller = this.callers[action]!
    const name = `action ${caller.name}`
    const objects = [from.object]
    const attempt = ([object]: ReadonlyArray<S>): Result<ReadonlyArray<PlainStep<S>>> =>
      this.call(action, from, object!)
    const [inNode, miss] = lookingUp(objects, false, () => attempt(objects))
    this.audit(caller, name, inNode, objects, attempt)
    const [byValue] = miss === undefined ? [inNode] : lookingUp(objects, true, () => attempt(objects))
    if (inNode instanceof Thrown || byValue instanceof Thrown) {
      throw inNode instanceof Thrown && byValue instanceof Thrown ? inNode : missed(name, miss!)
    }
    if (miss === undefined) return inNode
    // Lookups by value are tolerated where Node has no further step that changes the state.
    const [known, real] = [new Set(byValue.map(keyOf)), new Set(inNode.map(keyOf))]
    const further = inNode.filter((step) => !known.has(keyOf(step)))
    if (further.some(({ row }) => row.join() !== from.row.join())) throw missed(name, miss)
    const lost = byValue.filter((step) => !real.has(keyOf(step)))
    if (lost.length > 0 && !this.lost.has(caller.name)) this.lost.set(caller.name, miss)
    return [...inNode.map((step) => further.includes(step) ? { ...step, isHidden: true as const } : step), ...lost]
  }

  /** `object` is the state's object, or a proxy of it. */
  private call(action: number, from: PlainState<S>, object: S): Result<ReadonlyArray<PlainStep<S>>> {
    const caller = this.callers[action]!
    const { name, step } = caller
    let args: ReadonlyArray<unknown> = []
    const label = (): number => numberOf([name, ...args], -1, `a call of ${name}`)
    return this.attempt(`action ${name}`, () => {
      const steps: Array<PlainStep<S>> = []
      for (args of this.fixed[action] ?? combinations(caller.domainsIn(object))) {
        const outcome = step(object, ...args)
        if (outcome === false) continue
        for (const change of Array.isArray(outcome) ? outcome as ReadonlyArray<unknown> : [outcome]) {
          if (!caller.isChange(change)) continue
          steps.push({ object: { ...from.object, ...change }, row: this.rowAfter(from, change), label: label(), args })
        }
      }
      return steps
    }, label)
  }

  private rowAfter(from: PlainState<S>, change: Readonly<Record<string, unknown>>): Int32Array {
    const row = from.row.slice()
    for (const name of Object.keys(change)) {
      const place = this.states.places.get(name)
      if (place === undefined) throw this.states.unknown(name)
      this.setVariable(name, change[name], row, place)
    }
    return row
  }

  private attempt<R>(name: string, call: () => R, label: () => number): Result<R> {
    try {
      return withoutChance(call)
    } catch (error) {
      if (error instanceof ProtocolError) throw refusalIn(name, error)
      if (isRefusedWrite(error)) throw refusalIn(name, changedInPlace("a value"), error)
      if (isOutOfMemory(error)) throw error
      return new Thrown(label(), error)
    }
  }

  /** Repeats some calls, to find a read of a misspelt variable, and a result that changes. */
  private audit<R extends number | ReadonlyArray<PlainStep<S>>>(
    subject: object,
    name: string,
    result: Result<R>,
    objects: ReadonlyArray<S>,
    attempt: (objects: ReadonlyArray<S>) => Result<R>
  ): void {
    const calls = (this.calls.get(subject) ?? 0) + 1
    this.calls.set(subject, calls)
    if (calls > firstAudits && calls % callsPerAudit !== 0) return
    if (textOf(attempt(objects)) !== textOf(result)) throw impure(name)
    const get = (target: S, key: string | symbol): unknown => {
      this.states.placeOf(key)
      return Reflect.get(target, key)
    }
    attempt(objects.map((object) => new Proxy(object, { get })))
  }
}
