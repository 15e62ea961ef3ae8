/** The process behind a `Checker`: it times checks, with one JSON document a line for each request and reply. */
import { createInterface } from "node:readline"
import { isDecided } from "./Checker.ts"
import type { Answer, Request } from "./Checker.ts"

export type Check = (request: Request) => Promise<Pick<Answer, "verdict" | "bad">>

const answer = async (check: Check, request: Request): Promise<Answer> => {
  const cpu = process.cpuUsage()
  const start = performance.now()
  let found = await check(request)
  let checks = 1
  for (; isDecided(found) && performance.now() - start < request.batchMs; checks++) found = await check(request)
  const { system, user } = process.cpuUsage(cpu)
  return {
    ...found,
    checks,
    cpuMs: (user + system) / 1000 / checks,
    wallMs: (performance.now() - start) / checks
  }
}

/** `load` prepares the check of a file, and is not timed. */
export const serve = async (load: (request: Request) => Promise<Check>): Promise<void> => {
  let loaded: { readonly file: string; readonly check: Check } | undefined
  for await (const line of createInterface({ input: process.stdin })) {
    const request = JSON.parse(line) as Request
    if (loaded?.file !== request.file) loaded = { file: request.file, check: await load(request) }
    process.stdout.write(`${JSON.stringify(await answer(loaded.check, request))}\n`)
  }
}
