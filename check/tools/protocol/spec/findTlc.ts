/** Finds Java and TLC's jar for callers without Effect. Import this file lazily, because Effect takes long to load. */
import * as NodeChildProcessSpawner from "@effect/platform-node/NodeChildProcessSpawner"
import * as NodeFileSystem from "@effect/platform-node/NodeFileSystem"
import * as NodePath from "@effect/platform-node/NodePath"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { fileURLToPath } from "node:url"
import { findProgram } from "../../support/findProgram.ts"
import { findJar, findJava, isUsualJar, NoJava } from "../../tlc/Jar.ts"
import { sharedClasses } from "../../tlc/SharedClasses.ts"
import { ToolMissing } from "./errors.ts"

const project = fileURLToPath(new URL("../../../../", import.meta.url))
const services = Layer.provideMerge(NodeChildProcessSpawner.layer, Layer.merge(NodeFileSystem.layer, NodePath.layer))

const run = <A>(effect: Effect.Effect<A, Error, Layer.Success<typeof services>>, signal?: AbortSignal): Promise<A> =>
  Effect.runPromise(
    effect.pipe(Effect.mapError(({ message }) => new ToolMissing(message)), Effect.provide(services)),
    { signal }
  )

/** The path of TLC's jar, which is downloaded on first use. Throws ToolMissing without Java or the jar. */
export const findTlc = async (signal?: AbortSignal): Promise<string> => {
  if (findProgram(["java"]) === undefined) throw new ToolMissing(new NoJava().message)
  return run(findJar(project), signal)
}

export interface JarFacts {
  readonly isPinned: boolean
  /** Java's arguments for class data sharing. */
  readonly sharing: ReadonlyArray<string>
}

export const factsOf = (jar: string, signal?: AbortSignal): Promise<JarFacts> =>
  run(Effect.all({ isPinned: isUsualJar(jar), sharing: sharedClasses(jar) }), signal)

/** Throws ToolMissing if Java does not run, or is too old. */
export const checkJava = async (): Promise<void> => void await run(findJava())
