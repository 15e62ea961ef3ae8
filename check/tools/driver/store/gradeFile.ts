/** Loads a student's `store.ts` into this process, which that code may then hang or end, and grades it. */
import { pathToFileURL } from "node:url"
import type { Adapter } from "../adapter/Adapter.ts"
import { gradeStore, type StoreOptions } from "./gradeStore.ts"
import type { StoreGrade } from "./report.ts"
import type { Store } from "./Store.ts"
import { errorText } from "./Timeline.ts"

export interface StoreJob extends Pick<StoreOptions, "hasWatchdog"> {
  readonly file: string
}

export type FileGrade = StoreGrade | { readonly verdict: "unloadable"; readonly reason: string }

export const gradeFile = async (job: StoreJob, raft: Adapter, options: StoreOptions): Promise<FileGrade> => {
  let store: Store
  try {
    store = await import(pathToFileURL(job.file).href)
  } catch (error) {
    return { verdict: "unloadable", reason: errorText(error) }
  }
  const missing = (["Client", "Server"] as const).find((name) => typeof store[name] !== "function")
  if (missing !== undefined) return { verdict: "unloadable", reason: `it exports no class ${missing}` }
  return gradeStore(store, raft, { ...options, hasWatchdog: job.hasWatchdog })
}
