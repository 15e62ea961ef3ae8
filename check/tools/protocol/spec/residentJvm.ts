/** JVMs that serve one module after another (java/ResidentOracle.java), so that small modules find compiled code. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { isPinnedJar } from "../../tlc/cache.ts"
import { importsMemo, startJvm } from "./jvm.ts"
import type { Exit, Jvm, Launch } from "./jvm.ts"
import { isFile } from "./readable.ts"

interface Resident {
  readonly jvm: Jvm
  readonly stop: AbortController
  /** The launch that the JVM serves, if any. */
  readonly current: { launch: Launch | undefined }
}

const idle = new Set<Resident>()

const start = async (launch: Launch): Promise<Resident> => {
  const directory = mkdtempSync(join(tmpdir(), "lockstep-spec-"))
  const remove = (): void => rmSync(directory, { recursive: true, force: true })
  const stop = new AbortController()
  const current: Resident["current"] = { launch }
  const onOutput: Launch["onOutput"] = (bytes) => current.launch?.onOutput(bytes)
  const onMessages = (text: string): void => current.launch?.onMessages?.(text)
  try {
    const jvm = await startJvm({ ...launch, directory, signal: stop.signal, onOutput, onMessages }, true)
    const ended = jvm.ended.finally(() => {
      idle.delete(resident)
      remove()
    })
    const resident: Resident = { jvm: { ...jvm, ended }, stop, current }
    return resident
  } catch (error) {
    remove()
    throw error
  }
}

/** As `startJvm`, but the signal ends only a JVM that is in the middle of a question. An idle one is reused. */
export const residentJvm = async (launch: Launch): Promise<Jvm> => {
  const { directory, jar, java, name, nil, signal } = launch
  const hasOwnMemo = isFile(join(directory, "Memo.tla")) && !importsMemo(directory)
  if (jar === undefined || !isPinnedJar(jar) || java.length > 0 || hasOwnMemo) return startJvm(launch)
  const [free] = idle
  const resident = free ?? await start(launch)
  idle.delete(resident)
  const { current, jvm, stop } = resident
  current.launch = launch
  let isBusy = true
  const hold = (isHeld: boolean): void => jvm.hold(isBusy = isHeld)
  hold(true)
  jvm.write([directory, name, nil].map(encodeURIComponent).join(" "))

  const ended = new Promise<Exit>((resolve, reject) => {
    const release = (): void => {
      if (isBusy) return stop.abort()
      jvm.write("close")
      current.launch = undefined
      idle.add(resident)
      resolve({ status: 0, messages: "" })
    }
    jvm.ended.finally(() => signal.removeEventListener("abort", release)).then(resolve, reject)
    if (signal.aborted) release()
    else signal.addEventListener("abort", release)
  })
  return { write: (line) => jvm.write(line), hold, ended }
}
