/**
 * Two processes append their names to a list under one lock. The first reads the list, is paused (SIGSTOP) until its
 * lock has expired, and resumes after the second has written. The run yields two histories: the lock's and the list's.
 */
import { spawn } from "node:child_process"
import type { ChildProcess } from "node:child_process"
import { once } from "node:events"
import { createInterface } from "node:readline"
import { fileURLToPath } from "node:url"
import { connect } from "../../entries/client.ts"

const program = fileURLToPath(new URL("holder.ts", import.meta.url))

interface Said {
  readonly token: number
  readonly before: string | null
  readonly after: string
  readonly isDone: boolean
}

export interface Histories {
  /** The histories of the lock and the list, as lines of the files that `lockstep verify` reads. */
  readonly lock: ReadonlyArray<object>
  readonly list: ReadonlyArray<object>
  /** The final value of the list. */
  readonly found: string | null
}

/** With `tokens`, each write carries the lock's fencing token. `tell` is called for each event as it happens. */
export const pausedHolder = async (
  servers: ReadonlyArray<string>,
  tokens: boolean,
  tell: (who: string, what: string) => void
): Promise<Histories> => {
  const start = performance.now()
  const now = () => Math.round(performance.now() - start)
  const lock: Array<object> = []
  const list: Array<object> = []
  const transaction = (type: string, process: number, value: ReadonlyArray<unknown>, time = now()) =>
    list.push({ type, process, f: "txn", value, time })

  // The timeout is long, because the first reply can be slow on a busy machine.
  const own = connect({ servers, patience: 600_000 })
  await own.delete("list")
  const children: Array<ChildProcess> = []
  const begin = async (client: number, name: string, leaseMs: number) => {
    const child = spawn(process.execPath, [program, servers.join(), name, `${leaseMs}`, tokens ? "tokens" : "none"], {
      stdio: ["pipe", "pipe", "inherit"]
    })
    children.push(child)
    const ended = once(child, "close")
    const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
    const next = async (): Promise<Said> => {
      const { done, value } = await lines.next()
      if (done === true) throw new Error(`${name} has ended before its time`)
      return JSON.parse(value) as Said
    }
    const call = now()
    const { token } = await next()
    lock.push({ client, op: "acquire", key: "lock", value: null, call, return: now(), output: true })
    tell(name, `has the lock, with token ${token}`)
    const began = now()
    const { after, before } = await next()
    transaction("invoke", client, [["r", "list", null], ["w", "list", after]], began)
    tell(name, `reads the list: ${JSON.stringify(before ?? "")}`)
    return {
      child,
      end: async () => {
        child.stdin.write("\n")
        const { isDone } = await next()
        transaction(isDone ? "ok" : "fail", client, [["r", "list", before], ["w", "list", after]])
        tell(
          name,
          isDone ? `writes ${JSON.stringify(after)}` : "is refused: the lock is no longer held with this token"
        )
        await ended
      }
    }
  }

  try {
    const anna = await begin(1, "anna", 500)
    anna.child.kill("SIGSTOP")
    tell("anna", "is stopped, and doesn't know")
    // An expired lock refuses writes, so this lease must outlast any delay of a busy machine.
    const bob = await begin(2, "bob", 600_000)
    await bob.end()
    anna.child.kill("SIGCONT")
    tell("anna", "goes on")
    await anna.end()
    transaction("invoke", 3, [["r", "list", null]])
    const found = await own.get("list")
    transaction("ok", 3, [["r", "list", found]])
    tell("list", JSON.stringify(found))
    return { lock, list, found }
  } finally {
    for (const child of children) child.kill("SIGKILL")
    await own.close()
  }
}
