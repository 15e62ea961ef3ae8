/** `lockstep/kv`: the key-value store with exactly-once sessions, as pure functions. */
export { commandOf, Hear, InitClient, Invoke, outstanding } from "../src/kv/Client.ts"
export type { Client, Outcome } from "../src/kv/Client.ts"
export {
  endsAfter,
  execute,
  executeAt,
  given,
  keysOf,
  livesOf,
  numberIn,
  untilOf,
  valueOf,
  written
} from "../src/kv/Map.ts"
export type {
  Add,
  Clear,
  Data,
  Ends,
  Executed,
  KeyOperation,
  Lock,
  Operation,
  Remove,
  Response,
  Said,
  Swap
} from "../src/kv/Map.ts"
export {
  Advance,
  apply,
  applyAdvanced,
  applyOn,
  deadline,
  Execute,
  ExecuteOn,
  InitKV,
  OpenSession,
  Reading,
  storeMachine
} from "../src/kv/Sessions.ts"
export type {
  Applied,
  Command,
  Done,
  KV,
  Reply,
  Request,
  Session,
  SessionId,
  Stamped,
  Time,
  Transition
} from "../src/kv/Sessions.ts"
export * as Table from "../src/kv/Table.ts"
