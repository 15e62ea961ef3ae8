// The jars of the tests, whatever $TLA2TOOLS_JAR says.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { findJar } from "../../../../../check/tools/tlc/Jar.ts"

export const pinnedJar = (): Promise<string> =>
  Effect.runPromise(Effect.provide(findJar({ ...process.env, TLA2TOOLS_JAR: undefined }), NodeServices.layer))

/** A current TLC for the tests that need one. No registry has it, so they are skipped without this variable. */
export const currentJar: string | undefined = process.env["CURRENT_TLA2TOOLS_JAR"] || undefined
