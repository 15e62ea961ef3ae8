// Selects the history files of a directory, and skips other files that tests and programs leave there.
import { basename, dirname, join } from "node:path"
import { HistoryError } from "../history/History.ts"
import { blocksOf, STANDARD_INPUT } from "./blocks.ts"
import { formatOf } from "./read.ts"
import { asUtf8 } from "./utf8.ts"

// Not imported, as in blocks.ts.
const { readdirSync, statSync } = process.getBuiltinModule("node:fs")

/** The files to be read: of a folder, those that look like histories, unless `areAll` are; the others are skipped, traces among them. */
export const filesIn = async (paths: ReadonlyArray<string>, areAll: boolean, signal: AbortSignal | undefined) => {
  const files: Array<string> = []
  const skipped: Array<string> = []
  const traces: Array<string> = []
  for (const path of paths) {
    if (path === STANDARD_INPUT || !isDirectory(path)) {
      files.push(path)
      continue
    }
    const before = files.length
    const below = filesBelow(path)
    const runs = runsIn(below)
    for (const file of below) {
      if (signal?.aborted === true) return { files, skipped, traces }
      const kind = areAll
        ? "history"
        : isSaidElsewhere(file, below, runs) || isOfServer(file, below)
        ? "other"
        : await kindOf(file)
      if (kind === "history") files.push(file)
      else skipped.push(file)
      if (kind === "trace") traces.push(file)
    }
    if (files.length > before) continue
    const others = traces.length === 0 ? "" : `: what servers did, such as ${traces[0]}, is for lockstep validate`
    throw new HistoryError({ file: path, reason: `a folder without histories${others}` })
  }
  return { files, skipped, traces }
}

/** What a run of Jepsen leaves beside each other: the same history, the best first; and what was found out about it. */
const ofJepsen = ["history.edn", "history.txt", "jepsen.log"]

/** The folders that runs have left. Deeper down are the logs of the database, and the history once more, key by key. */
const runsIn = (below: ReadonlyArray<string>): ReadonlyArray<string> =>
  below.filter((file) => /^test\.(?:jepsen|fressian)$/.test(basename(file))).map(dirname).filter((run) =>
    ofJepsen.some((name) => below.includes(join(run, name)))
  )

const isSaidElsewhere = (file: string, below: ReadonlyArray<string>, runs: ReadonlyArray<string>): boolean => {
  const name = basename(file)
  if (runs.some((run) => file.startsWith(join(run, "/")) && (dirname(file) !== run || !ofJepsen.includes(name))))
    return true
  if (name === "results.edn") return true
  return ofJepsen.slice(0, Math.max(0, ofJepsen.indexOf(name))).some((better) =>
    below.includes(join(dirname(file), better))
  )
}

/** What a server has written, as a nemesis leaves it: `s1.log`, with its data beside it, in `s1`. */
const isOfServer = (file: string, below: ReadonlyArray<string>): boolean =>
  file.endsWith(".log") && ["cluster.json", "history.jsonl"].some((name) => below.includes(join(dirname(file), name)))
  && statSync(file.slice(0, -".log".length), { throwIfNoEntry: false })?.isDirectory() === true

/** In a folder, a file named like a history must be one, unless it begins as a trace does; others may be, if they look so. */
const kindOf = async (file: string): Promise<"history" | "trace" | "other"> => {
  const isNamedSo = /\.(?:jsonl|ndjson|edn|log)(?:\.gz)?$/.test(file)
  if (!isNamedSo && !/\.(?:txt|json)(?:\.gz)?$/.test(file)) return "other"
  if (isNamedSo && !/\.(?:jsonl|ndjson)(?:\.gz)?$/.test(file)) return "history"
  for await (const block of asUtf8(blocksOf(file))) {
    const text = Buffer.from(block.buffer, block.byteOffset, block.length).toString()
    if (/^\s*\{\s*"format"\s*:\s*"lockstep-trace"/.test(text)) return "trace"
    const format = text.trim() === "" ? undefined : formatOf(text)
    // A JSON file is no JSON lines, but may be an array.
    return isNamedSo
        || (format !== undefined && (format !== "jsonl" || /^\s*\[/.test(text) || !/\.json(?:\.gz)?$/.test(file)))
      ? "history"
      : "other"
  }
  return isNamedSo ? "history" : "other"
}

const unreadable = (file: string, error: unknown) =>
  new HistoryError({ file, reason: `cannot be read: ${(error as Error).message.replaceAll(/\s+/g, " ")}` })

const isDirectory = (path: string): boolean => {
  try {
    return statSync(path).isDirectory()
  } catch (error) {
    throw unreadable(path, error)
  }
}

/** All files below a folder, sorted by path. */
const filesBelow = (folder: string): ReadonlyArray<string> => {
  try {
    return readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => !entry.isDirectory())
      .map((entry) => join(entry.parentPath, entry.name))
      .sort()
  } catch (error) {
    throw unreadable(folder, error)
  }
}
