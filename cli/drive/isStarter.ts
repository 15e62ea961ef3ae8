import { existsSync } from "node:fs"
import { join } from "node:path"

/** Whether the words are one directory that `--starter` has written. Several words are always a command. */
export const isStarter = (words: ReadonlyArray<string>): boolean =>
  words.length === 1 && ["raft.ts", "main.ts"].every((name) => existsSync(join(words[0]!, name)))
