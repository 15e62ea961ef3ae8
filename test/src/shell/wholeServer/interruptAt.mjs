// Preloaded into a command. The first open or rename that matches the pattern INTERRUPT_AT, such as "rename .*identity",
// gets the signal INTERRUPT_BY, or fails if that is ENOSPC.
import fs from "node:fs"
import { syncBuiltinESMExports } from "node:module"
import { setTimeout as sleep } from "node:timers/promises"

const { INTERRUPT_AT: at, INTERRUPT_BY: by } = process.env
let hasInterrupted = false

const interrupt = (call) => {
  if (hasInterrupted || !new RegExp(at).test(call)) return false
  hasInterrupted = true
  if (by === "ENOSPC") throw new Error("ENOSPC: no space left on device")
  return process.kill(process.pid, by)
}

for (const verb of ["open", "rename"]) {
  const [synchronous, promised] = [fs[`${verb}Sync`], fs.promises[verb]]
  fs[`${verb}Sync`] = (path, ...rest) => {
    interrupt(`${verb} ${path}`)
    return synchronous(path, ...rest)
  }
  fs.promises[verb] = async (path, ...rest) => {
    // The handler of a signal runs in a later turn of the event loop.
    if (interrupt(`${verb} ${path}`)) await sleep(100)
    return await promised(path, ...rest)
  }
}
syncBuiltinESMExports()
