/**
 * Storage in an SQLite database. Node's SQLite blocks its thread for as long as a sync takes, and a server that can't
 * answer for some milliseconds is taken for dead when the disk is busy; so the database has a thread to itself. A commit
 * pays two hops between threads for it.
 */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type * as Scope from "effect/Scope"
import * as Semaphore from "effect/Semaphore"
import { Worker } from "node:worker_threads"
import type { Entry } from "../../raft/Server.ts"
import { type Fault, Storage, StorageError, type StorageRecord } from "../Storage.ts"
import { type Backend, storageOf } from "./Backend.ts"
import type { Image } from "./Image.ts"
import { inParts } from "./Records.ts"
import { claimUnmarked } from "./restoreMark.ts"
import { Staging } from "./SnapshotStaging.ts"

export interface WorkerData {
  readonly folder: string
}
/** What is long goes in parts: a message between threads can't have all of it. */
export type Order =
  /** The snapshot among them has the pieces that were staged last. */
  | ReadonlyArray<StorageRecord>
  | { readonly stage: ReadonlyArray<string>; readonly begins: boolean }
  /** For the next entries or pieces of the snapshot that were found; none: that was all. */
  | "entries"
  | "pieces"
  | "close"
export type Reply =
  | { readonly file: string; readonly found: Image }
  | { readonly entries: ReadonlyArray<Entry> }
  | { readonly pieces: ReadonlyArray<string> }
  | "done"
  | { readonly failed: Fault }

const script = new URL(import.meta.url.endsWith(".ts") ? "./sqliteWorker.ts" : "./sqliteWorker.js", import.meta.url)

/** Storage in a folder of its own. Fails with `locked`, `foreign`, `corrupt` or `failed`. */
export const layerSqlite = (folder: string) =>
  Layer.effect(Storage, claimUnmarked(folder, (name) => name === "checkpoint" || name.startsWith("log-")).pipe(
    Effect.andThen(openInThread(folder)),
    Effect.flatMap(storageOf)
  ))

const openInThread = Effect.fnUntraced(function*(folder: string): Effect.fn.Return<Backend, StorageError, Scope.Scope> {
  const thread = yield* Effect.acquireRelease(Effect.sync(() => startThread(folder)), stopThread)
  const opened = yield* reply(thread)
  if (opened === "done" || !("found" in opened)) return yield* Effect.die(new Error("the thread didn't begin with what it found"))
  const { file, found } = opened
  if (found.snapshot !== null) {
    const data: Array<string> = []
    yield* takeAll(thread, "pieces", (piece) => data.push(piece as string))
    found.snapshot = { ...found.snapshot, data }
  }
  yield* takeAll(thread, "entries", (entry) => found.entries.push(entry as Entry))
  // A commit waits for one part of a snapshot at most.
  const one = yield* Semaphore.make(1)
  const order = (order: Order) => Effect.asVoid(one.withPermit(reply(thread, order)))
  const staging = new Staging(Effect.fnUntraced(function*(data, isWanted) {
    yield* order({ stage: [], begins: true })
    for (const stage of inParts(data, (piece) => piece)) {
      if (!isWanted()) return
      yield* order({ stage, begins: false })
    }
  }))
  return {
    where: file,
    found,
    stage: (data) => staging.stage(data),
    commit: ({ snapshot, ...record }) =>
      snapshot === undefined
        ? order([record])
        : staging.store(snapshot.data, () => order([{ ...record, snapshot: { ...snapshot, data: [] } }]))
  }
})

/** Asks for parts until there are no more. */
const takeAll = Effect.fnUntraced(function*(thread: Thread, what: "entries" | "pieces", take: (one: Entry | string) => void) {
  for (;;) {
    const found = yield* reply(thread, what)
    const part: ReadonlyArray<Entry | string> = found === "done" ? [] : "pieces" in found ? found.pieces : "entries" in found ? found.entries : []
    if (part.length === 0) return
    for (const one of part) take(one)
  }
})

interface Thread {
  readonly worker: Worker
  /** Why no reply will come any more. */
  ended: StorageError | undefined
}

const startThread = (folder: string): Thread => {
  const workerData: WorkerData = { folder }
  const thread: Thread = { worker: new Worker(script, { workerData }), ended: undefined }
  const end = (reason: string) => {
    const error = { kind: "failed", file: folder, reason: `the database thread has exited: ${reason}` } as const
    thread.ended ??= new StorageError(error)
  }
  thread.worker.on("error", (error) => end(error instanceof Error ? error.message : String(error)))
  thread.worker.on("exit", () => end("it was closed"))
  return thread
}

const stopThread = (thread: Thread): Effect.Effect<void> =>
  Effect.callback((resume) => {
    if (thread.ended !== undefined) return resume(Effect.void)
    thread.worker.once("exit", () => resume(Effect.void))
    thread.worker.postMessage("close" satisfies Order)
  })

/** The thread's next reply, after it was given an order. Waited for in any case: else the next order would take it for its own. */
const reply = (thread: Thread, order?: Order): Effect.Effect<Exclude<Reply, { failed: unknown }>, StorageError> =>
  Effect.uninterruptible(Effect.callback((resume) => {
    if (thread.ended !== undefined) return resume(Effect.fail(thread.ended))
    const onMessage = (reply: Reply) => {
      thread.worker.off("exit", onExit)
      resume(typeof reply === "object" && "failed" in reply ? Effect.fail(new StorageError(reply.failed)) : Effect.succeed(reply))
    }
    const onExit = () => {
      thread.worker.off("message", onMessage)
      resume(Effect.fail(thread.ended!))
    }
    thread.worker.once("message", onMessage).once("exit", onExit)
    if (order !== undefined) thread.worker.postMessage(order)
  }))
