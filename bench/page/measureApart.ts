/** Runs a section in a process group of its own, so that a crash or a hang costs no other section. */
import { fork } from "node:child_process"
import { once } from "node:events"
import type { Section, Table } from "./sections/Section.ts"

/** Throws if the section fails, takes far too long, or has no row. */
export const measureApart = async ({ name, seconds }: Section, quick: boolean): Promise<Table> => {
  const child = fork(new URL("child.ts", import.meta.url), [name, quick ? "quick" : "full"], { detached: true })
  let reply: { readonly table?: Table; readonly error?: string } = {}
  child.on("message", (message: typeof reply) => reply = message)
  const stop = (): void => {
    try {
      process.kill(-child.pid!, "SIGTERM")
    } catch {
      // The group has no process left.
    }
  }
  // The two minutes are for the first build of a Go program, or the download of TLC.
  const limit = 2 * seconds + 120
  const timer = setTimeout(() => {
    reply = { error: `no result within ${limit} s` }
    stop()
  }, 1000 * limit)
  process.on("exit", stop)
  const [code, signal] = await once(child, "close")
  clearTimeout(timer)
  process.off("exit", stop)
  stop()
  if (reply.table === undefined)
    throw new Error(reply.error ?? `the process ended with ${signal ?? `exit code ${code}`}`)
  if (reply.table.rows.length === 0) throw new Error("nothing was measured")
  return reply.table
}
