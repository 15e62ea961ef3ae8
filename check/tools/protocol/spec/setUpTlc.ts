/** The steps of findTlc.ts that need Effect, which takes long to load: a first use, a user's jar, and a failure. */
import * as NodeChildProcessSpawner from "@effect/platform-node/NodeChildProcessSpawner"
import * as NodeFileSystem from "@effect/platform-node/NodeFileSystem"
import * as NodePath from "@effect/platform-node/NodePath"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { findProgram } from "../../support/findProgram.ts"
import { findJar, findJava, NoJava } from "../../tlc/Jar.ts"
import { sharedClasses } from "../../tlc/SharedClasses.ts"
import { ToolMissing } from "./errors.ts"

const services = Layer.provideMerge(NodeChildProcessSpawner.layer, Layer.merge(NodeFileSystem.layer, NodePath.layer))

const run = <A>(effect: Effect.Effect<A, Error, Layer.Success<typeof services>>, signal?: AbortSignal): Promise<A> =>
  Effect.runPromise(
    effect.pipe(Effect.mapError(({ message }) => new ToolMissing(message)), Effect.provide(services)),
    { signal }
  )

export const obtainJar = async (signal?: AbortSignal): Promise<string> => {
  if (findProgram(["java"]) === undefined) throw new ToolMissing(new NoJava().message)
  return run(findJar(), signal)
}

export const makeArchive = (jar: string, signal?: AbortSignal): Promise<ReadonlyArray<string>> =>
  run(sharedClasses(jar), signal)

/** Throws ToolMissing if Java does not run, or is too old. */
export const checkJava = async (): Promise<void> => void await run(findJava())
