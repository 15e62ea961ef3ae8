/** Whether the path has a Java that can run TLC. The tests that need one are skipped without it. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { findJava } from "../../check/tools/tlc/Jar.ts"

export const hasJava: boolean = await Effect.runPromise(
  findJava().pipe(Effect.isSuccess, Effect.provide(NodeServices.layer))
)
