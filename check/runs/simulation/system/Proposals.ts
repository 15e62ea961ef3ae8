/** Checks the clients' requests that servers propose to their logs, and the replies. */
import type { Answer } from "../../../../src/client/Servers.ts"
import type { Request } from "../../../../src/kv/Sessions.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Shard } from "../../../../src/shards/Configs.ts"
import type { GroupCommand, GroupReply } from "../../../../src/shards/Machine.ts"
import type { SystemWorld } from "./SystemWorld.ts"

/** The client's request in a proposal of a group, or of a cluster without shards. */
const requestIn = (proposal: unknown): { readonly shard: Shard; readonly request: Request } | undefined => {
  const known = proposal as GroupCommand | Request
  if (known.type === "open" || known.type === "command") return { shard: 1, request: known }
  return known.type === "serve" ? known : undefined
}

export class Proposals {
  readonly #world: SystemWorld
  readonly #sessions = new Set<string>()

  constructor(world: SystemWorld) {
    this.#world = world
  }

  asked(id: ServerId, proposal: unknown): void {
    const request = requestIn(proposal)?.request
    if (request?.type !== "command") return
    const { operation } = request
    if (operation.op === "put" || operation.op === "append") this.#world.deadlines.begins(id, operation.value)
  }

  /** NeverAgain: no shard issues a session id twice, across any restores. */
  answered(proposal: unknown, answer: Answer<unknown>): void {
    const reply = answer.type === "replied" ? answer.reply as GroupReply | undefined : undefined
    if (reply?.status !== "OPENED") return
    const world = this.#world
    const name = `session ${reply.session} of shard ${requestIn(proposal)!.shard}`
    if (this.#sessions.has(name)) world.violate("NeverAgain", `${name} is opened twice`)
    this.#sessions.add(name)
    if (world.restores.length > 0) world.happens("sessionsAfterRestore")
  }
}
