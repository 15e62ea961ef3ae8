/** Reads a solution of the Raft lab of MIT 6.824 or 6.5840, and recognizes its skeleton by public names. */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs"
import { join } from "node:path"

/** A problem that the student must fix before a search can start. */
export class LabError extends Error {}

/** The texts of files, by path. */
export type Sources = ReadonlyMap<string, string>

export interface Lab {
  readonly directory: string
  readonly sources: Sources
  /** All sources, without comments and the contents of strings. */
  readonly code: string
  /** What precedes `labrpc` in its import path, such as `6.5840/` or `../`. */
  readonly prefix: string
  readonly labrpc: Sources
  readonly year: string
}

/** Like Go, this function skips names that start with a dot or an underscore. */
export const goFiles = (directory: string): ReadonlyArray<string> =>
  (existsSync(directory) && statSync(directory).isDirectory() ? readdirSync(directory) : [])
    .filter((name) => /^[^._].*\.go$/.test(name)).sort().map((name) => join(directory, name))

export const readGo = (file: string): string => {
  if (!statSync(file).isFile()) throw new LabError(`${file}: not a regular file`)
  return readFileSync(file, "utf8").replaceAll(/^\uFEFF|\r/g, "")
}

export const sourcesIn = (directory: string): Sources =>
  new Map(goFiles(directory).filter((file) => !file.endsWith("_test.go")).map((file) => [file, readGo(file)]))

/** Replaces comments and literals with spaces, so that all positions stay. */
export const codeOf = (text: string): string =>
  text.replaceAll(
    /\/\/.*|\/\*[^]*?\*\/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`[^`]*`/g,
    (it) => it.replaceAll(/./g, " ")
  )

const joined = (sources: Sources): string => [...sources.values()].join("\n")

const yearOf = (code: string, labrpc: string): string => {
  if (/\braftapi\./.test(code)) return /\) SetCall\(/.test(labrpc) ? "2026" : "2025"
  if (!/\bSnapshotValid\b/.test(code)) return "2020 or earlier"
  return /\) SaveStateAndSnapshot\(/.test(code) ? "2021 or 2022" : "2023 or 2024"
}

export const readLab = (path: string): Lab => {
  const directory = realpathSync(path)
  const sources = sourcesIn(directory)
  if (sources.size === 0) {
    throw new LabError(`${path}: the directory has neither a lab's Go files nor a starter's raft.ts and main.ts`)
  }
  const code = codeOf(joined(sources))
  const prefix = /^\s*(?:import\s+)?(?:\w+\s+)?"((?:[^"\n]*\/)?)labrpc"/m.exec(joined(sources))?.[1]
  if (prefix === undefined || !/^func Make\(/m.test(code)) {
    throw new LabError(`${path}: expected the lab's raft or raft1, a package that has func Make and imports labrpc`)
  }
  const labrpc = sourcesIn(join(directory, "../labrpc"))
  if (labrpc.size === 0) throw new LabError(`${path}: the package labrpc is not beside this directory`)
  return { directory, sources, code, prefix, labrpc, year: yearOf(code, joined(labrpc)) }
}
