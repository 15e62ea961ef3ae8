/**
 * One admin request at the controller, as a pure state machine. The controller's store is a plain key-value store in
 * which key n holds configuration n. The machine reads up to the latest configuration, computes the next one, and
 * writes it by compare-and-set. Its driver only executes `Wanted` and reports the result to `Step`.
 * Twin of spec/Controller.tla.
 */
import type { Operation, Response } from "../kv/Map.ts"
import { change } from "./Configs.ts"
import type { Config, Wish } from "./Configs.ts"

export interface Task {
  /** The requested change; `null` asks for the latest configuration. */
  readonly wish: Wish | null
  /** The latest configuration that the task has seen in the store. */
  readonly known: Config
  /** The last four are outcomes. After `refused` and `notDone` nothing has changed; after `unknown` it may have. */
  readonly phase: "read" | "write" | "done" | "refused" | "notDone" | "unknown"
}

/** The result of the operation that `Wanted` returned. */
export type TaskEvent =
  | { readonly type: "reply"; readonly response: Response }
  /** The operation did not take effect, and never will. */
  | { readonly type: "failure" }
  /** The operation may have taken effect, or may still. */
  | { readonly type: "timeout" }

/** The configuration that a value of the controller's store holds. */
export const configIn = (value: string): Config => JSON.parse(value) as Config

/** A new task. `known` is any configuration of the store, however old. */
export const Begin = (wish: Wish | null, known: Config): Task => ({ wish, known, phase: "read" })

/** The operation to execute next; `undefined` once the task has an outcome. */
export const Wanted = (task: Task): Operation | undefined => {
  const key = String(task.known.num + 1)
  if (task.phase === "read") return { op: "get", key }
  if (task.phase !== "write") return undefined
  // SC.OneWinner: of two tasks that write the same number, the second one fails.
  return { op: "cas", key, from: null, to: JSON.stringify(change(task.known, task.wish!)) }
}

export const Step = (task: Task, event: TaskEvent): Task => {
  const { known, phase, wish } = task
  if (event.type !== "reply") {
    // SC.Once: a write that may have taken effect is never recomputed.
    return { ...task, phase: event.type === "timeout" && phase === "write" ? "unknown" : "notDone" }
  }
  if (phase === "write") {
    return event.response === false ? Begin(wish, known) : { wish, known: change(known, wish!)!, phase: "done" }
  }
  // SC.Latest: only an absent successor shows that `known` is the latest configuration.
  if (event.response !== null) return Begin(wish, configIn(event.response as string))
  return { ...task, phase: wish === null ? "done" : change(known, wish) === undefined ? "refused" : "write" }
}
