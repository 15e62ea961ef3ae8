/** The clients of a recorded test. */
import { setTimeout as sleep } from "node:timers/promises"
import type { Json } from "../../entries/linearizability.ts"

/** A connection, which records the operation `op` while `perform` runs. An error is an unknown outcome. */
export type Client<Connection> = (
  op: string,
  value: Json,
  perform: (connection: Connection) => Promise<unknown>
) => Promise<unknown>

/** `setUp` is a connection whose calls are not recorded. */
export type Test<Connection> = (
  connect: (count: number) => Promise<ReadonlyArray<Client<Connection>>>,
  setUp: Connection
) => Promise<unknown>

let lastElement = 0

/** An update with a new element, and without an output. */
export const insert = <Connection>(
  client: Client<Connection>,
  op: string,
  perform: (connection: Connection, n: number) => Promise<unknown>
): Promise<unknown> => {
  const n = ++lastElement
  return client(op, n, async (connection) => void await perform(connection, n))
}

export const below = (limit: number): number => Math.floor(limit * Math.random())
export const chance = (probability: number): boolean => Math.random() < probability
export const pause = (): Promise<void> => sleep(3 * Math.random())

export const repeat = async (times: number, action: (turn: number) => Promise<unknown>): Promise<void> => {
  for (let turn = 0; turn < times; turn++) await action(turn)
}

export const lossy = async <Reply>(request: Promise<Reply>, probability: number = 0.01): Promise<Reply> => {
  const reply = await request
  if (chance(probability)) throw new Error("the reply is lost")
  return reply
}

/** The argument of a `transfer` between two of the five accounts. */
export const anyTransfer = (): { readonly amount: number; readonly from: string; readonly to: string } => {
  const account = below(5)
  return { amount: 1 + below(9), from: "abcde"[account]!, to: "abcde"[(account + 1 + below(4)) % 5]! }
}
