import type { Adapter } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import type { Reply, Request, Traits } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { createAdapter } from "../../../../../examples/adapters/typescript/adapter.ts"
import type { Bug } from "../../../../../examples/adapters/typescript/raft.ts"

export interface Changes {
  readonly bug?: Bug
  readonly traits?: Partial<Traits>
  /** Replaces each request before the example gets it. */
  readonly rewrite?: (request: Request) => Request
}

/** The TypeScript example in this process, with a record of the requests. */
export const exampleWith = ({ bug, traits, rewrite }: Changes = {}): Adapter & { requests: Array<Request> } => {
  const example: Adapter = createAdapter(bug)
  const requests: Array<Request> = []
  return {
    requests,
    ask: (request) => {
      requests.push(request)
      const reply = example.ask(rewrite?.(request) ?? request) as Reply
      return reply.traits ? { traits: { ...reply.traits, ...traits } } : reply
    },
    close: () => {}
  }
}
