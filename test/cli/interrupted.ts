import { spawn } from "node:child_process"
import { once } from "node:events"
import { main } from "../support/Program.ts"

/**
 * Runs `lockstep` and interrupts its work, as Ctrl-C does. A process that the signal kills had not yet installed its
 * handler, so the next attempt waits twice as long.
 */
export const interrupted = async (args: ReadonlyArray<string>, input = "") => {
  for (let timeMs = 1500;; timeMs *= 2) {
    const child = spawn(process.execPath, [main(), ...args])
    child.stdin.write(input)
    let stdout = ""
    let stderr = ""
    child.stdout.setEncoding("utf8").on("data", (text: string) => stdout += text)
    child.stderr.setEncoding("utf8").on("data", (text: string) => stderr += text)
    setTimeout(() => child.kill("SIGINT"), timeMs)
    const [status] = await once(child, "close") as [number | null]
    if (status !== null || timeMs > 60_000) return { status, stdout, stderr }
  }
}
