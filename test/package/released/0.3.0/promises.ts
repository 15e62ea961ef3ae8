/** A server with promises, which exports its node and some of the node's functions. */
import { HashMap } from "effect"
import fc from "fast-check"
import { OutcomeUnknown, simulate, start } from "lockstep/replica"
import type { Node } from "lockstep/replica"
import { votes } from "./votes.js"
import type { Votes } from "./votes.js"

export const node = await start(votes, { data: "data", timeout: "5 seconds" })
export const { read, readStale, readWithContext, submit } = node

export const vote = (poll: Node<Votes, string, number>, name: string) =>
  poll.submit(name, { signal: AbortSignal.timeout(1000) }).catch((error: unknown) => {
    if (!(error instanceof OutcomeUnknown)) throw error
  })

export const index: number = await node.readWithContext((_, context) => context.index)
export const size = await node.read<number>(HashMap.size)

/** A test double that replaces one function of a real node. */
export const empty: Node<Votes, string, number> = { ...node, read: async (query) => query(votes.initial) }

export const simulated = simulate(votes, {
  commands: fc.constantFrom("ada", "grace"),
  invariants: { small: (state) => HashMap.size(state) <= 2 }
})
