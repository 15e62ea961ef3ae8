/** Two clients increment a counter by a read and a write, and one update is lost. */
import type { Model } from "lockstep/explorer"

interface Actor {
  /** At the server, the counter. At a client, the value that it has read. */
  readonly value: number | null
  /** The clients whose writes the server has applied. */
  readonly writers: ReadonlyArray<number>
}
interface Message {
  readonly type: "read" | "value" | "write"
  readonly from: number
  readonly to: number
  readonly value: number | null
}

export const counter: Model<Actor, Message, null> = {
  name: "counter",
  actors: ["server", "alice", "bob"],
  root: {
    actors: [{ value: 0, writers: [] }, { value: null, writers: [] }, { value: null, writers: [] }],
    messages: [1, 2].map((from) => ({ type: "read", from, to: 0, value: null })),
    left: {},
    ghost: null
  },
  actions: [],
  dest: ({ to }) => to,
  receives: ({ type }) => type,
  handle: (actor, { from, to, type, value }) => {
    if (type === "read") return { actor, sends: [{ type: "value", from: to, to: from, value: actor.value }] }
    if (type === "value") {
      if (actor.value !== null) return undefined
      return { actor: { ...actor, value }, sends: [{ type: "write", from: to, to: from, value: value! + 1 }] }
    }
    if (actor.writers.includes(from)) return undefined
    return { actor: { value, writers: [...actor.writers, from].sort() }, sends: [] }
  },
  remember: () => null,
  properties: [
    { reads: "actors", name: "NoUpdateIsLost", holds: ([server]) => server!.value === server!.writers.length }
  ],
  mustReach: [{ reads: "actors", name: "BothWrote", holds: ([server]) => server!.writers.length === 2 }]
}
