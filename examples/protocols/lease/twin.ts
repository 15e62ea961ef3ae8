/** The twin of Lease.tla: the same variables and the same actions. */
import { each } from "lockstep/protocol"
import type { Outcome, Protocol } from "lockstep/protocol"

export type Client = "a" | "b"

export interface State {
  readonly holder: Client | null
  readonly issued: number
  readonly token: Readonly<Record<Client, number>>
  readonly writes: ReadonlyArray<number>
}

export const clients: ReadonlyArray<Client> = ["a", "b"]
const fence = (s: State): number => s.writes.at(-1) ?? 1

export const acquire = (s: State, c: Client): Outcome<State> =>
  s.holder === null && { holder: c, issued: s.issued + 1, token: { ...s.token, [c]: s.issued + 1 } }

export const write = (s: State, c: Client): Outcome<State> =>
  s.token[c] >= fence(s) && { writes: [...s.writes, s.token[c]] }

const lease: Protocol<State> = {
  init: [{ holder: null, issued: 0, token: { a: 0, b: 0 }, writes: [] }],
  actions: {
    Acquire: each(clients, acquire),
    Release: each(clients, (s, c) => s.holder === c && { holder: null }),
    Expire: (s) => s.holder !== null && { holder: null },
    Write: each(clients, write)
  },
  // The rest is for `explore`: `equal` takes the bounds and the properties from Lease.cfg.
  within: (s) => s.issued <= 3 && s.writes.length <= 3,
  always: { WritesInOrder: (s) => s.writes.every((token, k) => token >= (s.writes[k - 1] ?? 0)) },
  sometimes: { AClientIsFenced: (s) => clients.some((c) => s.token[c] > 0 && s.token[c] < fence(s)) }
}

export default lease
