/** The states of a protocol, each a row of the numbers of its variables' values. */
import { Copies } from "../values/apart.ts"
import { isRecord } from "../values/defect.ts"
import { numberOf, ProtocolError, valueOf } from "../values/index.ts"
import { borrow } from "../values/numbers.ts"
import { refuse } from "../values/refusal.ts"
import { Rows } from "../values/Rows.ts"
import type { Audit } from "../finding/Audit.ts"
import { Suspicions } from "./Suspicions.ts"

/** Names that the language and common libraries probe on any object, such as `$$typeof`. */
const isProbed = (name: string): boolean => name in Object.prototype || /^(toJSON|then|length|[$@_]{2}.*)$/.test(name)

export class States<S extends object> {
  readonly variables: ReadonlyArray<string>
  /** The position of each variable in a row. */
  readonly places: ReadonlyMap<string | symbol, number>
  readonly width: number
  readonly rows: Rows
  /** The states in which a function has behaved in a new way. The replay of a sample includes them. */
  readonly notable = new Set<number>()
  readonly suspicions = new Suspicions()
  audit: Audit = "standard"
  /** Whether a call that reads two equal values has not been repeated on separate objects. */
  hasSkippedAudits = false
  /** Per variable: the copies of its values, and those for functions that see only one state. */
  private readonly copies: ReadonlyArray<Copies>
  private readonly copiesAlone: ReadonlyArray<Copies>
  /** An object with all variables: its copies share one hidden class. */
  private readonly blank: Readonly<Record<string, unknown>>

  constructor(first: S) {
    this.variables = Object.keys(first)
    this.places = new Map(this.variables.map((name, k) => [name, k]))
    this.width = this.variables.length
    this.rows = new Rows(this.width)
    this.copies = this.variables.map(() => new Copies(false))
    this.copiesAlone = this.variables.map(() => new Copies(true))
    this.blank = Object.fromEntries(this.variables.map((name) => [name, null]))
  }

  /** The number of an initial state. */
  initial(state: S, name: string): number {
    if (!isRecord(state)) throw new ProtocolError(`${name} must be a plain object of variables`)
    const own = Object.keys(state)
    if (own.length !== this.width || !own.every((variable) => this.places.has(variable))) {
      const expected = this.variables.join(", ")
      throw new ProtocolError(`${name} has the variables ${own.join(", ")}, but init[0] has ${expected}`)
    }
    const row = Int32Array.from(this.variables, (variable) => numberOf(state[variable], -1, `${name}.${variable}`))
    return this.numberOf(row)
  }

  /** The number of the state with this row. */
  numberOf(row: Int32Array): number {
    return this.rows.add(row, 0, this.width)
  }

  /** The place of a variable that a function reads. A name that can only be a misspelt variable is refused. */
  placeOf(name: string | symbol): number | undefined {
    const place = this.places.get(name)
    return place === undefined && typeof name === "string" && !isProbed(name) ? refuse(this.unknown(name)) : place
  }

  /** The number of a variable's value in a state. */
  part(state: number, place: number): number {
    return this.rows.items[state * this.width + place]!
  }

  /** A variable's value in a state, for the calls until the next `releaseBorrowed`. */
  value(state: number, place: number): unknown {
    return borrow(this.part(state, place))
  }

  /** A copy of a state's row. */
  row(state: number): Int32Array {
    return this.rows.items.slice(state * this.width, (state + 1) * this.width)
  }

  /** A new object for a state. Its values are frozen; the object itself is not. */
  object(state: number): S {
    const made = { ...this.blank }
    for (let k = 0; k < this.width; k++) made[this.variables[k]!] = this.value(state, k)
    return made as S
  }

  /** The frozen object for a row, which need not be that of a numbered state. */
  frozen(row: Int32Array): S {
    return Object.freeze(Object.fromEntries(this.variables.map((name, k) => [name, valueOf(row[k]!)]))) as S
  }

  /**
   * As `object`, but equal parts of the chosen variables are separate objects. `isAlone`: no function gets the
   * result together with another state, so the two may share objects.
   */
  objectApart(state: number, isCopied = (_place: number): boolean => true, isAlone = false): S {
    const made = { ...this.blank }
    for (let k = 0; k < this.width; k++) {
      made[this.variables[k]!] = isCopied(k) ? this.valueApart(state, k, isAlone) : this.value(state, k)
    }
    return made as S
  }

  valueApart(state: number, place: number, isAlone: boolean): unknown {
    const n = this.part(state, place)
    return n < 0 ? valueOf(n) : (isAlone ? this.copiesAlone : this.copies)[place]!.of(n)
  }

  /** The latest result of `valueApart` for a variable of a single state. */
  latestCopy(place: number): object | undefined {
    return this.copiesAlone[place]!.latest
  }

  unknown(name: string): ProtocolError {
    return new ProtocolError(`"${name}" is not a variable; the variables are ${this.variables.join(", ")}`)
  }
}
