/** A fake controller: its store in memory, with one server that commits at once. */
import * as Effect from "effect/Effect"
import type { Answer } from "../../../../src/client/Servers.ts"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import type { Request } from "../../../../src/kv/Sessions.ts"
import { configsIn } from "../../../../src/shell/backup/cutCompleteness.ts"
import type { ControllerReplica } from "../../../../src/shell/shards/ControllerRequests.ts"

export class Controller {
  state = mapMachine.init
  index = 0
  leader = "s1"
  status: { readonly stalledMs?: number } = {}
  /** Before it takes a request, and instead of its answer. */
  before: (request: Request) => void = () => {}
  instead: (request: Request) => Answer | undefined = () => undefined

  readonly replica: ControllerReplica = {
    id: "s1",
    applied: Effect.sync(() => ({ state: this.state, index: 0, term: 1, leader: this.leader })),
    status: Effect.sync(() => this.status),
    ask: (request) =>
      Effect.sync(() => {
        this.before(request)
        const reply = this.apply(mapMachine.encode(request, 0, this.state))
        return this.instead(request) ?? { type: "replied", reply }
      })
  }

  /** Applies the text of an entry. */
  apply(value: string) {
    const { reply, state } = mapMachine.apply(this.state, ++this.index, { type: "command", term: 1, value })
    this.state = state
    return reply!
  }

  /** So many configurations have been made. */
  get made(): number {
    return configsIn(this.state).length
  }
}
