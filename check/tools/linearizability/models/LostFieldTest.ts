// An argument with `toJSON`, such as a URL, reaches a program as a string or a number. That is enough to store, compare or
// parse it, but `url.hostname` is then undefined. No read from a string can be observed unless its name is known. So a call
// runs once more with an object in place of each such value, which collects the names of the missing fields.
//
// An object can lead the call into another branch, as `typeof url === "string"` does. So only a last run decides. It has
// the real values, and `String.prototype` and `Number.prototype` have a getter for each name while it lasts.
import type { Operation } from "../history/History.ts"
import { isPlain } from "../history/json.ts"
import { convertedIn } from "./arguments.ts"
import type { Converted } from "./arguments.ts"
import type { Subject } from "./programResults.ts"
import { StateCopy } from "./StateCopy.ts"

const { getCallSites, types: { isMap, isSet } } = process.getBuiltinModule("node:util")

/** After so many calls of an operation, only one call in `PERIOD` is tested. */
const FIRST_TESTS = 1000
const PERIOD = 16
/** A model may serve an endless history, so it forgets its values when it has so many. */
const MAX_VALUES = 10_000

type Call<State> = [state: State, args: ReadonlyArray<unknown>]

/** A library that parses a value may probe it for fields, as `dayjs(text)` does. */
const isLibrary = (script: string): boolean => /^node:|[\\/]node_modules[\\/]/.test(script)

const replaceParts = (object: object, by: (part: unknown) => unknown): void => {
  if (isMap(object)) {
    const entries = [...object]
    object.clear()
    for (const [key, part] of entries) object.set(by(key), by(part))
  } else if (isSet(object)) {
    const members = [...object]
    object.clear()
    for (const member of members) object.add(by(member))
  } else if (Array.isArray(object) || isPlain(object)) {
    for (const [key, part] of Object.entries(object)) Reflect.set(object, key, by(part))
  }
}

export class LostFieldTest<State> {
  readonly #model: string
  readonly #subject: Pick<Subject<State>, "argumentsOf" | "call">
  /** The values that calls have had in place of objects. A later call may find them in its state. */
  readonly #values = new Set<unknown>()
  /** The number of calls of each operation. */
  readonly #calls = new Map<string, number>()

  constructor(model: string, subject: Pick<Subject<State>, "argumentsOf" | "call">) {
    this.#model = model
    this.#subject = subject
  }

  /** Throws a TypeError if the program's own code reads a field that such a value lacks. */
  check(state: State, x: Operation): void {
    const converted = convertedIn(x.value)
    if (converted !== undefined) this.#remember(converted)
    if (this.#values.size === 0) return
    const calls = (this.#calls.get(x.op) ?? 0) + 1
    this.#calls.set(x.op, calls)
    if (calls > FIRST_TESTS && calls % PERIOD !== 0) return
    const names = this.#missingNames(state, x)
    const lost = names.size === 0 ? undefined : this.#firstRead(names, state, x)
    if (lost === undefined) return
    // Some callers catch the error, so the next call must be tested too.
    this.#calls.delete(x.op)
    throw new TypeError(
      `${x.op} of model ${this.#model} reads ${lost}, which has no such field: `
        + "an argument with toJSON arrives as its JSON, so parse that in the model, or pass plain data"
    )
  }

  #remember(converted: ReadonlyArray<Converted>): void {
    if (this.#values.size >= MAX_VALUES) this.#values.clear()
    for (const value of converted) this.#values.add(value)
  }

  #missingNames(state: State, x: Operation): ReadonlySet<string> {
    const names = new Set<string>()
    const get = (target: object, name: string | symbol, box: unknown): unknown => {
      // `JSON.stringify` asks each object for `toJSON`, and an index beyond the end of a string is no field.
      if (typeof name === "string" && !(name in target) && !/^(toJSON|-?\d+)$/.test(name)) names.add(name)
      return Reflect.get(target, name, box)
    }
    const [ofStrings, ofNumbers] = [String, Number].map(({ prototype }) => new Proxy(Object.create(prototype), { get }))
    const boxes = new Map<unknown, unknown>()
    const boxed = (part: unknown): unknown => {
      if (!this.#values.has(part)) return part
      const prototype: object = typeof part === "string" ? ofStrings : ofNumbers
      if (!boxes.has(part)) boxes.set(part, Object.setPrototypeOf(Object(part), prototype))
      return boxes.get(part)
    }
    const copy = this.#copyOf(state, x)
    for (const object of copy.objects) replaceParts(object, boxed)
    if (boxes.size > 0) this.#run(copy.state, x)
    return names
  }

  /** The first of these fields that the call reads, in words. */
  #firstRead(names: ReadonlySet<string>, state: State, x: Operation): string | undefined {
    const values = this.#values
    const copy = this.#copyOf(state, x)
    let lost: string | undefined
    const fields = [String.prototype, Number.prototype]
      .flatMap((prototype) => [...names].filter((name) => !(name in prototype)).map((name) => ({ name, prototype })))
    for (const { name, prototype } of fields) {
      Reflect.defineProperty(prototype, name, {
        configurable: true,
        get(this: unknown): undefined {
          if (values.has(this) && !isLibrary(getCallSites(2)[1]!.scriptName))
            lost ??= `${name} of ${JSON.stringify(this)}`
          return undefined
        }
      })
    }
    this.#run(copy.state, x)
    for (const { name, prototype } of fields) Reflect.deleteProperty(prototype, name)
    return lost
  }

  #copyOf(state: State, x: Operation): StateCopy<Call<State>> {
    return new StateCopy<Call<State>>([state, this.#subject.argumentsOf(x)], () => undefined)
  }

  #run([state, args]: Call<State>, x: Operation): void {
    try {
      this.#subject.call(state, x, args)
    } catch {
      // Only the reads count. The real call reports its own error.
    }
  }
}
