/** A run whose replies a test dictates. */
import type { Reply, State, Step, Traits, Transport } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { blank } from "../../../../../check/tools/driver/run/lines.ts"
import { Run } from "../../../../../check/tools/driver/run/Run.ts"
import type { Rule } from "../../../../../check/tools/driver/run/Violation.ts"

export type Effects = Omit<Reply, "state" | "traits">

export interface Puppet {
  readonly run: Run
  /** Takes a step that changes the server's state, and has these effects; by default it sends a message. */
  act(step: number | Step, change?: Partial<State>, effects?: Effects): Promise<void>
}

interface Options {
  readonly transport?: Transport
  readonly traits?: Partial<Traits>
  readonly first?: Partial<State>
  readonly aside?: Array<Rule>
}

export const puppet = async ({ aside, first, traits: own, transport = "datagrams" }: Options = {}): Promise<Puppet> => {
  const states = new Map<number, State>()
  let next: Effects = {}
  let id = 1000
  const traits = { electionTimeoutMs: 300, heartbeatMs: 50, transport, restart: true, compact: true, ...own }
  const stateOf = (server: number): State => states.get(server) ?? { ...blank, ...first }
  const run = await Run.begin(
    {
      ask: (request) => request.op === "reset" ? { traits } : { state: stateOf(request.server), ...next },
      close: () => {}
    },
    { servers: 3, seed: 1, aside }
  )
  const act: Puppet["act"] = async (given, change = {}, effects = { sent: [{ id: id++, to: 1 }] }) => {
    const step: Step = typeof given === "number" ? { op: "tick", server: given, ms: 1 } : given
    states.set(step.server, { ...stateOf(step.server), ...change })
    next = effects
    if (!await run.do(step)) throw new Error(`${JSON.stringify(step)} is not allowed`)
    next = {}
  }
  return { run, act }
}
