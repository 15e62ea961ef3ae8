/**
 * A page of documentation as a user reads it: its fenced blocks, type-checked and run.
 *
 * A block `ts` is a module of its own. Where it has comments `// => text`, it prints these lines, one for each comment. A block
 * `sh` has one command a line, and the commands run in order. Each must exit with 0, unless the header lists the exit codes:
 * `sh exits=0,1`. A block `sh long` is not run, because it takes minutes or starts servers. chapters.ts describes `sh broken`.
 * A block `sh saved` needs files that the reader saves; tutorials.slow.test.ts runs it.
 */
import { spawn } from "node:child_process"
import { chmodSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import packageJson from "../../package.json" with { type: "json" }
import { main } from "../support/Program.ts"

export const root = fileURLToPath(new URL("../../", import.meta.url))

/** The pages that quote or break rules, as chapters.ts describes. */
export const guides: ReadonlyArray<string> = globSync(["README.md", "docs/learn/*.md"], { cwd: root })
  .sort()

/** The manual, and the guides beside the source. */
export const pages: ReadonlyArray<string> = globSync(
  ["README.md", "docs/**/*.md", "{check,cli,spec,src,test}/**/README.md"],
  { cwd: root }
).sort()

export interface Block {
  /** The page's path in the project. */
  readonly page: string
  /** Where the block's text begins. */
  readonly line: number
  readonly language: string
  /** What follows the language, without the lists: `long`. */
  readonly info: string
  /** The lists in the header, by name: `exits=0,1`. */
  readonly lists: Readonly<Record<string, ReadonlyArray<string> | undefined>>
  readonly text: string
}

const list = /(\w+)=(\S+)/g

export const blocksIn = (page: string, text: string): ReadonlyArray<Block> =>
  Array.from(
    text.matchAll(/^```(\w*) *([^\n]*)\n([^]*?)^```$/gm),
    ({ 1: language = "", 2: info = "", 3: code = "", index }) => ({
      page,
      line: text.slice(0, index).split("\n").length + 1,
      language,
      info: info.replace(list, "").trim(),
      lists: Object.fromEntries(Array.from(info.matchAll(list), ([, name, items]) => [name!, items!.split(",")])),
      text: code
    })
  )

export const blocksOf = (page: string): ReadonlyArray<Block> => blocksIn(page, readFileSync(join(root, page), "utf8"))

/** What a block says that it prints. */
export const promised = (block: Block): ReadonlyArray<string> =>
  Array.from(block.text.matchAll(/\/\/ => (.*)$/gm), ([, line]) => line!)

/** The sources behind the package's import paths: `lockstep/raft` is `entries/raft.ts`. */
export const sources: ReadonlyMap<string, string> = new Map(
  Object.entries(packageJson.exports).map(([path, { default: file }]) => [
    path.replace(".", "lockstep"),
    join(root, file.replace("./dist/", "").replace(/js$/, "ts"))
  ])
)

/** In the project, so that examples find its packages; ends with its use. */
export const folder = (): { readonly path: string } & Disposable => {
  mkdirSync(join(root, ".cache"), { recursive: true })
  const path = mkdtempSync(join(root, ".cache", "docs-"))
  return { path, [Symbol.dispose]: () => rmSync(path, { recursive: true }) }
}

/** Writes the block as a module whose lines have the numbers that they have on the page. */
const write = (folder: string, { line, page, text }: Block): string => {
  const file = join(folder, `${page.replaceAll("/", "-")}.${line}.ts`)
  writeFileSync(file, `${"\n".repeat(line - 1)}${text}`)
  return file
}

/** What the type checker, as strict as for the project itself, has to say about these modules. */
export const typeErrors = async (blocks: ReadonlyArray<Block>): Promise<string> => {
  using dir = folder()
  for (const block of blocks) write(dir.path, block)
  const config = {
    extends: join(root, "tsconfig.json"),
    include: ["*.ts"],
    compilerOptions: {
      noUnusedLocals: false,
      allowImportingTsExtensions: true,
      rewriteRelativeImportExtensions: false,
      // The examples of docs/check/history-library.md import "./bankServer.ts".
      rootDirs: [".", join(root, "examples/linearizability")],
      paths: Object.fromEntries(Array.from(sources, ([path, file]) => [path, [file]]))
    }
  }
  writeFileSync(join(dir.path, "tsconfig.json"), JSON.stringify(config))
  const { stderr, stdout } = await run([join(root, "node_modules/.bin/tsc"), "-p", "."], { cwd: dir.path })
  return stdout + stderr
}

export interface Ended {
  readonly status: number | null
  readonly stdout: string
  readonly stderr: string
}

/** Runs a module; `changed` puts what there is in the place of what stands on the page, such as ports. */
export const runModule = async (block: Block, changed: (text: string) => string = (text) => text): Promise<Ended> => {
  using dir = folder()
  const file = write(dir.path, { ...block, text: changed(block.text) })
  return await run([process.execPath, "--import", new URL("./resolve.ts", import.meta.url).href, file], {
    cwd: dir.path
  })
}

export interface CommandLine {
  readonly command: string
  readonly status: number
}

/** The command lines of a block `sh`. */
export const commandLines = ({ line, lists, page, text }: Block): ReadonlyArray<CommandLine> => {
  const commands = text.split("\n").filter((command) => command.trim() !== "")
  const exits = lists["exits"] ?? commands.map(() => "0")
  if (exits.length !== commands.length) throw new Error(`${page}:${line}: "exits" needs one code for each command`)
  return commands.map((command, n) => ({ command, status: Number(exits[n]) }))
}

/**
 * Runs a command line as if `lockstep` were installed; in the project's folder, unless told. Files that it has in /tmp go
 * into `scratch` instead.
 */
export const runCommand = async (
  { command }: Pick<CommandLine, "command">,
  cwd: string = root,
  scratch = "/tmp"
): Promise<Ended> => {
  using dir = folder()
  const lockstep = join(dir.path, "lockstep")
  writeFileSync(lockstep, `#!/bin/sh\nexec "${process.execPath}" "${main()}" "$@"\n`)
  chmodSync(lockstep, 0o755)
  const text = command.replaceAll("/tmp/", `${scratch}/`)
  return await run(["sh", "-c", text], { cwd, env: { ...process.env, PATH: `${dir.path}:${process.env["PATH"]}` } })
}

/** Not synchronously: servers of this process may have to answer. */
const run = (
  [command, ...args]: ReadonlyArray<string>,
  options: { readonly cwd: string; readonly env?: NodeJS.ProcessEnv }
): Promise<Ended> =>
  new Promise((resolve, reject) => {
    const child = spawn(command!, args, { ...options, stdio: ["ignore", "pipe", "pipe"] })
    let stdout = ""
    let stderr = ""
    child.stdout.setEncoding("utf8").on("data", (text: string) => stdout += text)
    child.stderr.setEncoding("utf8").on("data", (text: string) => stderr += text)
    child.on("error", reject).on("close", (status) => resolve({ status, stdout, stderr }))
  })
