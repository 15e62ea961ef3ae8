/** The answers of a replica that cannot serve: its disk is stalled, it installs a snapshot, or it stops. */
import * as Effect from "effect/Effect"
import type { Answer } from "../../client/Servers.ts"
import type { Index } from "../../raft/Server.ts"
import type { Core } from "./Core.ts"
import type { Input } from "./Loop.ts"
import { tell } from "./Requests.ts"

type Redirect = Extract<Answer<never>, { readonly type: "notLeader" }>

export class Refusals<State, Request, Reply> {
  readonly #core: Core<State, Request, Reply>

  constructor(core: Core<State, Request, Reply>) {
    this.#core = core
  }

  /** A redirect to the leader, as far as the server knows. */
  get toLeader(): Redirect {
    return { type: "notLeader", leader: this.#core.steps.leader }
  }

  /** A redirect that never names this server. */
  get toOther(): Redirect {
    const { leader, server } = this.#core.steps
    return { type: "notLeader", leader: leader === server.id ? null : leader }
  }

  /** A reason tells the client that the request has had no effect. */
  get stalled(): Answer<never> {
    return { ...this.toOther, reason: `the disk of ${this.#core.steps.server.id} is stalled` }
  }

  get restoring(): Answer<never> {
    return { ...this.toOther, reason: `${this.#core.steps.server.id} is installing a snapshot` }
  }

  readonly onStall: Effect.Effect<void> = Effect.sync(() => this.dismissAll(this.toOther, this.stalled))

  /** Answers every pending request with the redirect, and every pending read with `toReads`. */
  dismissAll(redirect: Redirect, toReads: Answer<never> = redirect): void {
    const { reads, requests } = this.#core
    const queued = requests.take().map((pending) => requests.answer(pending, redirect))
    for (const reply of [...queued, ...requests.dismiss(redirect.leader), ...reads.end(toReads)]) reply()
  }

  /** Answers an input that came too late for the loop. `isSaved`: whether every step is on disk. */
  refuse(input: Input<Request, Reply>, snapshotIndex: Index, isSaved: boolean): void {
    if (input.type === "request") this.#core.requests.tell(input.answer, this.toLeader)()
    if (input.type === "reconfigure" || input.type === "transfer") tell(input.answer, this.toLeader)()
    if (input.type === "snapshot") tell(input.answer, snapshotIndex)()
    if (input.type === "read" && isSaved) input.read()()
  }
}
