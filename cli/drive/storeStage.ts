/** The stage `sessions` belongs to a starter that has a `store.ts`. */
import { existsSync } from "node:fs"
import { join } from "node:path"

export const storeStage = "sessions"

export const storeFile = (words: ReadonlyArray<string>): string => join(words[0]!, "store.ts")

export const hasStore = (words: ReadonlyArray<string>): boolean => existsSync(storeFile(words))

/** Why `--stage sessions` is refused. `unusable` is a given flag that needs a run of Raft. */
export const storeProblem = (words: ReadonlyArray<string>, unusable: string | undefined): string | undefined =>
  hasStore(words)
    ? unusable && `--${unusable} does not apply to the stage ${storeStage}: the same --seed repeats its finding`
    : `${storeFile(words)} is missing: run lockstep drive --starter with a new directory, and copy its store.ts`
