/** A command that runs in its own process group, so that its child processes can be ended with it. */
import { spawn } from "node:child_process"
import type { ChildProcess } from "node:child_process"
import { once } from "node:events"
import { readdirSync, readFileSync } from "node:fs"
import { constants } from "node:os"
import { setTimeout as sleep } from "node:timers/promises"

export interface Job {
  /** The command's exit code as a shell reports it, once its whole group has ended. Rejects if it can't start. */
  readonly ended: Promise<number>
  /** Sends SIGTERM to the group, and SIGKILL after `within` milliseconds at the latest; by default, the grace period. */
  readonly terminate: (within?: number) => void
}

/** Windows has no process groups: only the command itself is ended there. */
const hasGroups = process.platform !== "win32"
const endingSignals = ["SIGTERM", "SIGHUP", "SIGINT", "SIGQUIT"] as const
const pollInterval = 25

/** Linux only. A zombie stays in its group until it is reaped, which in a container may be never. */
const hasOnlyZombies = (group: number): boolean => {
  const states = readdirSync("/proc").filter((name) => /^\d+$/.test(name)).flatMap((pid) => {
    try {
      const stat = readFileSync(`/proc/${pid}/stat`, "latin1")
      const [state, , itsGroup] = stat.slice(stat.lastIndexOf(")") + 2).split(" ")
      return Number(itsGroup) === group ? [state] : []
    } catch {
      // The process has exited since the listing.
      return []
    }
  })
  return states.length > 0 && states.every((state) => state === "Z")
}

/** Returns whether the group exists. A process of another user refuses the signal, and still counts. */
const signalGroup = (group: number, signal: NodeJS.Signals | 0): boolean => {
  try {
    return process.kill(-group, signal)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ESRCH"
  }
}

const isRunning = (group: number): boolean =>
  hasGroups && signalGroup(group, 0) && !(process.platform === "linux" && hasOnlyZombies(group))

/** Kills the group if this process dies, even by SIGKILL: the watchdog's input then closes. */
const startWatchdog = (group: number): ChildProcess =>
  spawn("/bin/sh", ["-c", `read line; kill -s KILL -- -${group}`], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"]
  }).on("error", () => console.error("no /bin/sh: the command will keep running if lockstep is killed"))

/** Starts the command, and forwards this process's signals to its group. `grace` is in milliseconds. */
export const startJob = (words: ReadonlyArray<string>, env: NodeJS.ProcessEnv, grace: number): Job => {
  const sent = new Set<NodeJS.Signals>()
  const deadlines: Array<NodeJS.Timeout> = []
  let hasEnded = false
  const send = (signal: NodeJS.Signals): void => {
    if (child.pid === undefined) return
    if (hasGroups) signalGroup(child.pid, signal)
    else child.kill()
  }
  const killAfter = (ms: number): void => {
    if (!hasEnded) deadlines.push(setTimeout(() => send("SIGKILL"), ms))
  }
  const end = (signal: NodeJS.Signals): void => {
    sent.add(signal)
    send(signal)
    // A stopped process handles no signal.
    send("SIGCONT")
    killAfter(grace)
  }
  const terminate = (within = grace): void => {
    // Many programs skip their cleanup on a second SIGTERM.
    if (!sent.has("SIGTERM")) end("SIGTERM")
    killAfter(within)
  }
  const listeners = new Map<NodeJS.Signals, () => void>(endingSignals.map((signal) => [signal, () => end(signal)]))
  // Ctrl-Z is ignored: it would suspend this process alone, and leave the job running unsupervised.
  if (hasGroups) listeners.set("SIGWINCH", () => send("SIGWINCH")).set("SIGTSTP", () => {})
  for (const [signal, listener] of listeners) process.on(signal, listener)

  const child = spawn(words[0]!, words.slice(1), { stdio: "inherit", env, detached: hasGroups })
  const watchdog = hasGroups && child.pid !== undefined ? startWatchdog(child.pid) : undefined
  const wait = async (): Promise<number> => {
    try {
      const [code, signal] = await once(child, "exit") as [number | null, NodeJS.Signals]
      terminate()
      while (isRunning(child.pid!)) await sleep(pollInterval)
      // A process that was forked while /proc was being read may have been missed.
      send("SIGKILL")
      return code ?? 128 + constants.signals[signal]
    } finally {
      hasEnded = true
      deadlines.forEach(clearTimeout)
      watchdog?.kill("SIGKILL")
      for (const [signal, listener] of listeners) process.off(signal, listener)
    }
  }
  return { ended: wait(), terminate }
}
