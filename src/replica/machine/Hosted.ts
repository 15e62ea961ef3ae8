/** The replicated state around a user's state, and the requests that change it. */
import type { KV, Request } from "../../kv/Sessions.ts"
import type { Program } from "./Versions.ts"

/** Until a migration has run, `data` is a state of `previous`. `ownState` converts it. */
export interface Hosted<State> extends KV<State> {
  /** The group's program. Absent: the group has not begun, and `data` is only this server's `initial`. */
  readonly program?: Program
}

/** The entries that a leader proposes by itself. `initial`: the parts of the encoded initial state. */
export type ProgramRequest =
  | { readonly type: "begin"; readonly program: Program; readonly initial: ReadonlyArray<string> }
  | { readonly type: "upgrade"; readonly program: Program }

/** The operation of a command is its JSON text. */
export type HostedRequest = Request<string> | ProgramRequest

/** Whether the group has agreed on its initial state. */
export const hasBegun = ({ program }: Hosted<unknown>): boolean => program !== undefined
