/** Two twins of Broadcast.tla. One passes the state to Immer's `produce`, and the other uses spreads. */
import { produce } from "immer"
import { each } from "../../check/tools/protocol/twin/index.ts"
import type { Protocol } from "../../check/tools/protocol/twin/index.ts"

type Vector = ReadonlyArray<number>

interface Node {
  readonly clock: Vector
  /** The latest message that the node has delivered. */
  readonly latest: Vector
  /** The messages in flight, by sender. */
  readonly inbox: ReadonlyArray<ReadonlyArray<Vector>>
}

interface State {
  readonly node: ReadonlyArray<Node>
  readonly sent: number
}

const ticked = (clock: Vector, p: number): Vector => clock.with(p, clock[p]! + 1)

const mayDeliver = ({ clock, inbox }: Node, q: number): boolean =>
  inbox[q]![0]?.every((count, r) => r === q || count <= clock[r]!) ?? false

export const broadcast = (count: number, maxMessages: number): Record<"withImmer" | "withSpreads", Protocol<State>> => {
  const nodes = Array.from({ length: count }, (_, p) => p)
  const zero = (): Vector => nodes.map(() => 0)
  const shared = (): Omit<Protocol<State>, "actions"> => ({
    init: [{ node: nodes.map(() => ({ clock: zero(), latest: zero(), inbox: nodes.map(() => []) })), sent: 0 }],
    always: { Causality: (s) => s.node.every(({ clock, latest }) => latest.every((seen, q) => seen <= clock[q]!)) }
  })
  const withImmer: Protocol<State>["actions"] = {
    Send: each(nodes, (s, p) =>
      s.sent < maxMessages && produce(s, (draft) => {
        const { clock } = draft.node[p]!
        clock[p]!++
        draft.sent++
        const message = [...clock]
        for (const q of nodes) if (q !== p) draft.node[q]!.inbox[p]!.push(message)
      })),
    Deliver: each(nodes, nodes, (s, p, q) =>
      mayDeliver(s.node[p]!, q) && produce(s, (draft) => {
        const own = draft.node[p]!
        own.latest = own.inbox[q]!.shift()!
        own.clock[q]!++
      }))
  }
  const withSpreads: Protocol<State>["actions"] = {
    Send: each(nodes, (s, p) => {
      if (s.sent === maxMessages) return false
      const clock = ticked(s.node[p]!.clock, p)
      const node = s.node.map((own, q) =>
        q === p ? { ...own, clock } : { ...own, inbox: own.inbox.with(p, [...own.inbox[p]!, clock]) }
      )
      return { node, sent: s.sent + 1 }
    }),
    Deliver: each(nodes, nodes, (s, p, q) => {
      if (!mayDeliver(s.node[p]!, q)) return false
      const { clock, inbox } = s.node[p]!
      const [latest, ...rest] = inbox[q]!
      return { node: s.node.with(p, { clock: ticked(clock, q), latest: latest!, inbox: inbox.with(q, rest) }) }
    })
  }
  // Immer freezes the states that it reads, so each twin has initial states of its own.
  return { withImmer: { ...shared(), actions: withImmer }, withSpreads: { ...shared(), actions: withSpreads } }
}
