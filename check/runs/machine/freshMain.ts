/** The fresh process of `simulate`: it imports the machine's module, replays one transcript, replies, and exits. */
import nodeModule from "node:module"
import { reasonOf } from "../../../src/replica/machine/reasons.ts"
import type { AnyMachine } from "./Audit.ts"
import type { FreshReply, FreshRequest } from "./freshProcess.ts"
import { observe } from "./transcript.ts"

// In a checkout, the package's name stands for a build, which may be missing or stale.
if (import.meta.url.endsWith(".ts")) {
  const sources = new URL("../../../entries/replica.ts", import.meta.url).href
  nodeModule.registerHooks({
    resolve: (specifier, context, next) => next(specifier === "lockstep/replica" ? sources : specifier, context)
  })
}

const replyTo = async ({ module, name, transcript, version }: FreshRequest): Promise<FreshReply> => {
  const exported: Readonly<Record<string, any>> = await import(module)
  // The exports of a CommonJS module are the fields of its default export.
  const values: ReadonlyArray<Partial<AnyMachine> | undefined> = Object.values({ ...exported["default"], ...exported })
  const machines = new Set(
    values.filter((value) => typeof value?.apply === "function" && value.name === name && value.version === version)
  )
  if (machines.size === 1) return { observations: observe([...machines][0] as AnyMachine, transcript) }
  return { problem: `the module exports ${machines.size} machines named ${name} with version ${version}, and not one` }
}

// The module may keep the event loop busy.
process.once("disconnect", () => process.exit())
process.once("message", async (request: FreshRequest) => {
  const reply = await replyTo(request).catch((error: unknown): FreshReply => ({ problem: reasonOf(error) }))
  process.send!(reply, () => process.exit())
})
