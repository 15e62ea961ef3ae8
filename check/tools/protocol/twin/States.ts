/** The states of a protocol, each a row of the numbers of its variables' values. */
import { isRecord } from "../values/defect.ts"
import { numberOf, ProtocolError, valueOf } from "../values/index.ts"
import { Rows } from "../values/Rows.ts"

export class States<S extends object> {
  readonly variables: ReadonlyArray<string>
  /** The position of each variable in a row. */
  readonly places: ReadonlyMap<string | symbol, number>
  readonly width: number
  readonly rows: Rows
  /** An object with all variables: its copies share one hidden class. */
  private readonly blank: Readonly<Record<string, unknown>>

  constructor(first: S) {
    this.variables = Object.keys(first)
    this.places = new Map(this.variables.map((name, k) => [name, k]))
    this.width = this.variables.length
    this.rows = new Rows(this.width)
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
    return this.rows.add(row, 0, this.width)
  }

  /** The number of a variable's value in a state. */
  part(state: number, place: number): number {
    return this.rows.items[state * this.width + place]!
  }

  /** A copy of a state's row. */
  row(state: number): Int32Array {
    return this.rows.items.slice(state * this.width, (state + 1) * this.width)
  }

  /** A new object for a state. Its values are frozen; the object itself is not. */
  object(state: number): S {
    const made = { ...this.blank }
    for (let k = 0; k < this.width; k++) made[this.variables[k]!] = valueOf(this.part(state, k))
    return made as S
  }

  unknown(name: string): ProtocolError {
    return new ProtocolError(`"${name}" is not a variable; the variables are ${this.variables.join(", ")}`)
  }
}
