/**
 * `lockstep` as tests start it: bundled into a few files, like the installed package. A start from hundreds of source
 * files takes three times the CPU time, and tests start the program hundreds of times.
 */
import { createHash } from "node:crypto"
import { existsSync, globSync, readdirSync, renameSync, rmSync, statSync } from "node:fs"
import { dirname, join } from "node:path"
import { execFileSync } from "../../check/tools/support/childProcess.ts"

const root = join(import.meta.dirname, "../..")

/** Where the joined files of these sources are. */
const folder = (): string => {
  const hash = createHash("sha256")
  for (const file of globSync(["{src,check,entries,cli}/**/*.{ts,mjs}", "*.{json,mjs}"], { cwd: root }).sort()) {
    if (file.endsWith(".test.ts")) continue
    const { mtimeMs, size } = statSync(join(root, file))
    hash.update(`${file} ${mtimeMs} ${size}\n`)
  }
  return join(root, ".cache/joined", hash.digest("hex").slice(0, 16))
}

/** Makes them unless they are there; another process may do so at the same time. */
const make = (folder: string): string => {
  if (existsSync(folder)) return folder
  const own = `${folder}-${process.pid}`
  const rolldown = join(root, "node_modules/rolldown/bin/cli.mjs")
  execFileSync(process.execPath, [rolldown, "-c", "test/support/joined.config.mjs", "-d", own], {
    cwd: root,
    stdio: ["ignore", "ignore", "pipe"]
  })
  // Tests that began with earlier sources may still need theirs.
  for (const name of readdirSync(dirname(folder))) {
    const other = join(dirname(folder), name)
    if (statSync(other).mtimeMs < Date.now() - 24 * 60 * 60 * 1000) rmSync(other, { recursive: true })
  }
  try {
    renameSync(own, folder)
  } catch (error) {
    if (!existsSync(folder)) throw error
    rmSync(own, { recursive: true })
  }
  return folder
}

let made: string | undefined

/** The file that Node runs. */
export const main = (): string => made ??= join(make(folder()), "main.js")

/** A command: its program and arguments. */
export const lockstep = (...args: ReadonlyArray<string>): ReadonlyArray<string> => [process.execPath, main(), ...args]

// Before tests that run at the same time would each make them.
if (import.meta.main) main()
