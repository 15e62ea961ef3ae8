// Generates a long history of one object, for any built-in model.
import { vocabularies } from "../../../../../check/runs/histories/linearizability/vocabularies.ts"
import type { Operation } from "../../../../../entries/linearizability.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"

export interface Settings {
  readonly model: string
  readonly operations: number
  readonly clients: number
  /** The mix of operations: see the model's vocabulary. */
  readonly style?: number
  /** The number of different values. By default, no value is repeated. */
  readonly values?: number
  /** The percentage of replies that are lost. */
  readonly lost?: number
  /** Whether the last 20 replies are falsified. */
  readonly faulty?: boolean
}

/** At each tick, a random client calls an operation, has it applied, or gets the reply. */
export const longHistory = (settings: Settings): ReadonlyArray<Operation> => {
  const { clients, faulty = false, lost = 0, operations, style = 0, values } = settings
  const words = vocabularies[settings.model]!
  const random = new Random(1)
  const history: Array<Operation> = []
  const value = (): number => 1 + (values === undefined ? history.length : random.below(values))
  const pending = new Map<number, { call: number; row?: number }>()
  let state: unknown = words.model.init
  for (let time = 0, called = 0; called < operations || pending.size > 0; time++) {
    const client = random.below(clients)
    const own = pending.get(client)
    if (own === undefined) {
      if (called++ < operations) pending.set(client, { call: time })
    } else if (own.row === undefined) {
      const x = { ...words.call(state, client, random, value, style), client, key: "", call: own.call, return: time }
      state = words.model.step(state, x)
      own.row = history.push(x) - 1
    } else {
      const x = history[own.row]!
      const output = faulty && own.row >= operations - 20 ? words.wrong(x, random) : x.output
      history[own.row] = random.percent(lost) ? { ...x, return: null, output: null } : { ...x, return: time, output }
      pending.delete(client)
    }
  }
  return history
}
