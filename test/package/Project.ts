/** An npm project of a user's, outside the checkout, into which the package is installed. */
import { spawn } from "node:child_process"
import type { ChildProcess } from "node:child_process"
import { cpSync, existsSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { fileURLToPath } from "node:url"
import { spawnSync } from "../../check/tools/support/childProcess.ts"

const root = fileURLToPath(new URL("../../", import.meta.url))

/** What npm and vitest tell their own children would have npm work on the checkout. */
const environment = Object.fromEntries(
  Object.entries(process.env).filter(([name]) =>
    !/^(NODE_ENV|VITEST.*|npm_(package|lifecycle|config_local_prefix|command).*)$/.test(name)
  )
)

export interface Ended {
  readonly status: number | null
  readonly stdout: string
  readonly stderr: string
}

export const run = (cwd: string, command: string, ...args: ReadonlyArray<string>): Ended => {
  const { error, status, stderr, stdout } = spawnSync(command, args, {
    cwd,
    encoding: "utf8",
    env: { ...environment, NO_COLOR: "1" },
    maxBuffer: 2 ** 28
  })
  if (error !== undefined) throw error
  return { status, stdout, stderr }
}

/** What the command prints; it must succeed. */
export const output = (cwd: string, command: string, ...args: ReadonlyArray<string>): string => {
  const { status, stderr, stdout } = run(cwd, command, ...args)
  if (status !== 0) throw new Error(`${command} ${args.join(" ")}: exit code ${status}\n${stdout}\n${stderr}`)
  return stdout
}

/** A process that goes on until it is ended. */
export interface Running {
  /** Resolves when it has written that text. */
  readonly says: (text: string) => Promise<void>
  /** What it has written to stdout so far. */
  readonly stdout: () => string
  readonly type: (line: string) => void
  /** Resolves when it has ended by itself. */
  readonly ended: Promise<Ended>
  /** Sends it the signal; what it wrote until it ended. */
  readonly end: (signal: NodeJS.Signals) => Promise<Ended>
}

const running = new Set<ChildProcess>()

/** Ends what a failed test has left. */
export const endAll = (): void => running.forEach((child) => void child.kill("SIGKILL"))

export const start = (cwd: string, command: string, ...args: ReadonlyArray<string>): Running => {
  const child = spawn(command, args, { cwd, env: environment, stdio: "pipe" })
  running.add(child)
  const written = { stdout: "", stderr: "" }
  for (const name of ["stdout", "stderr"] as const)
    child[name].setEncoding("utf8").on("data", (text: string) => written[name] += text)
  const ended = new Promise<Ended>((resolve) =>
    child.on("close", (status) => {
      running.delete(child)
      resolve({ status, ...written })
    })
  )
  return {
    says: async (text) => {
      while (!(written.stdout + written.stderr).includes(text)) {
        if (child.exitCode !== null)
          throw new Error(`${args.join(" ")}: exit code ${child.exitCode}\n${written.stdout}\n${written.stderr}`)
        await setTimeout(50)
      }
    },
    stdout: () => written.stdout,
    ended,
    type: (line) => void child.stdin.write(`${line}\n`),
    end: (signal) => {
      child.kill(signal)
      return ended
    }
  }
}

export const folder = (): string => mkdtempSync(join(tmpdir(), "lockstep-package-"))

/** A repository of what is in the work tree, as a fresh clone has it: without dependencies, and never built. */
export const clone = (path: string): string => {
  for (
    const file of output(root, "git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--deduplicate")
      .split("\0")
  ) {
    // One that was deleted is still in git's index.
    if (file === "" || !existsSync(join(root, file))) continue
    mkdirSync(dirname(join(path, file)), { recursive: true })
    cpSync(join(root, file), join(path, file), { force: true })
  }
  const git = (...args: ReadonlyArray<string>) =>
    output(path, "git", "-c", "user.name=test", "-c", "user.email=test@localhost", ...args)
  git("init", "--quiet")
  git("add", "--all")
  git("commit", "--quiet", "--message", "All")
  return path
}

/** An empty project with these packages, as whoever has no lock file gets them. */
export const project = (path: string, ...packages: ReadonlyArray<string>): string => {
  mkdirSync(path, { recursive: true })
  writeFileSync(join(path, "package.json"), JSON.stringify({ name: "project", private: true, type: "module" }))
  output(path, "npm", "install", "--no-audit", "--no-fund", ...packages)
  return path
}

/** The program `node` of that version, from npm's registry. */
export const nodeOf = (path: string, version: string): string => {
  const name = `node-${process.platform}-${process.arch}`
  return join(project(join(path, `node-${version}`), `${name}@${version}`), "node_modules", name, "bin", "node")
}
