/** Two twins of Mutex.tla. One changes a `structuredClone` of the state, and the other copies only what changes. */
import { each } from "../../check/tools/protocol/twin/index.ts"
import type { Protocol } from "../../check/tools/protocol/twin/index.ts"

interface Message {
  readonly type: "request" | "reply"
  readonly stamp: number
}

interface Node {
  phase: "idle" | "waiting" | "inside"
  clock: number
  stamp: number
  replies: number
  deferred: Array<boolean>
}

interface State {
  readonly node: Array<Node>
  /** The messages in flight, by sender and receiver. */
  readonly link: Array<Array<Array<Message>>>
}

const reply = (): Message => ({ type: "reply", stamp: 0 })

const defers = ({ phase, stamp }: Node, p: number, q: number, request: Message): boolean =>
  phase !== "idle" && (stamp < request.stamp || stamp === request.stamp && p < q)

const send = ({ link }: State, p: number, isTo: (q: number) => boolean, message: Message): State["link"] =>
  link.with(p, link[p]!.map((queue, q) => isTo(q) ? [...queue, message] : queue))

const receive = ({ link }: State, p: number, q: number): State["link"] =>
  link.with(q, link[q]!.with(p, link[q]![p]!.slice(1)))

export const mutex = (count: number, maxClock: number): Record<"withClones" | "withSpreads", Protocol<State>> => {
  const nodes = Array.from({ length: count }, (_, p) => p)
  const idle = (clock: number): Node => ({
    phase: "idle",
    clock,
    stamp: 0,
    replies: 0,
    deferred: nodes.map(() => false)
  })
  const mayRequest = ({ clock, phase }: Node): boolean => phase === "idle" && clock < maxClock
  const mayEnter = ({ phase, replies }: Node): boolean => phase === "waiting" && replies === count - 1
  const shared: Omit<Protocol<State>, "actions"> = {
    init: [{ node: nodes.map(() => idle(0)), link: nodes.map(() => nodes.map(() => [])) }],
    always: { Exclusion: (s) => s.node.filter(({ phase }) => phase === "inside").length <= 1 }
  }
  const withClones: Protocol<State>["actions"] = {
    Request: each(nodes, (s, p) => {
      if (!mayRequest(s.node[p]!)) return false
      const next = structuredClone(s)
      const own = next.node[p]!
      own.phase = "waiting"
      own.stamp = ++own.clock
      for (const q of nodes) if (q !== p) next.link[p]![q]!.push({ type: "request", stamp: own.stamp })
      return next
    }),
    ReceiveRequest: each(nodes, nodes, (s, p, q) => {
      if (s.link[q]![p]![0]?.type !== "request") return false
      const next = structuredClone(s)
      const [own, request] = [next.node[p]!, next.link[q]![p]!.shift()!]
      own.clock = Math.max(own.clock, request.stamp)
      if (defers(own, p, q, request)) own.deferred[q] = true
      else next.link[p]![q]!.push(reply())
      return next
    }),
    ReceiveReply: each(nodes, nodes, (s, p, q) => {
      if (s.link[q]![p]![0]?.type !== "reply") return false
      const next = structuredClone(s)
      next.link[q]![p]!.shift()
      next.node[p]!.replies++
      return next
    }),
    Enter: each(nodes, (s, p) => {
      if (!mayEnter(s.node[p]!)) return false
      const next = structuredClone(s)
      next.node[p]!.phase = "inside"
      return next
    }),
    Leave: each(nodes, (s, p) => {
      const { clock, deferred, phase } = s.node[p]!
      if (phase !== "inside") return false
      const next = structuredClone(s)
      next.node[p] = idle(clock)
      for (const q of nodes) if (deferred[q]) next.link[p]![q]!.push(reply())
      return next
    })
  }
  const withSpreads: Protocol<State>["actions"] = {
    Request: each(nodes, (s, p) => {
      const own = s.node[p]!
      const stamp = own.clock + 1
      return mayRequest(own) && {
        node: s.node.with(p, { ...own, phase: "waiting", clock: stamp, stamp }),
        link: send(s, p, (q) => q !== p, { type: "request", stamp })
      }
    }),
    ReceiveRequest: each(nodes, nodes, (s, p, q) => {
      const [own, request] = [s.node[p]!, s.link[q]![p]![0]]
      if (request?.type !== "request") return false
      const [clock, link] = [Math.max(own.clock, request.stamp), receive(s, p, q)]
      return defers(own, p, q, request)
        ? { node: s.node.with(p, { ...own, clock, deferred: own.deferred.with(q, true) }), link }
        : {
          node: s.node.with(p, { ...own, clock }),
          link: link.with(p, link[p]!.with(q, [...link[p]![q]!, reply()]))
        }
    }),
    ReceiveReply: each(nodes, nodes, (s, p, q) => {
      const own = s.node[p]!
      return s.link[q]![p]![0]?.type === "reply"
        && { node: s.node.with(p, { ...own, replies: own.replies + 1 }), link: receive(s, p, q) }
    }),
    Enter: each(nodes, (s, p) => mayEnter(s.node[p]!) && { node: s.node.with(p, { ...s.node[p]!, phase: "inside" }) }),
    Leave: each(nodes, (s, p) => {
      const { clock, deferred, phase } = s.node[p]!
      return phase === "inside" && { node: s.node.with(p, idle(clock)), link: send(s, p, (q) => deferred[q]!, reply()) }
    })
  }
  return { withClones: { ...shared, actions: withClones }, withSpreads: { ...shared, actions: withSpreads } }
}
