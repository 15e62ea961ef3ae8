/** The steps of findTlc.ts that need Effect, which takes long to load: a first use, and a user's jar. */
import * as NodeChildProcessSpawner from "@effect/platform-node/NodeChildProcessSpawner"
import * as NodeFileSystem from "@effect/platform-node/NodeFileSystem"
import * as NodePath from "@effect/platform-node/NodePath"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { findProgram } from "../../support/findProgram.ts"
import { findJar } from "../../tlc/Jar.ts"
import { noJava } from "../../tlc/javaVersion.ts"
import { ToolMissing } from "./errors.ts"

const services = Layer.provideMerge(NodeChildProcessSpawner.layer, Layer.merge(NodeFileSystem.layer, NodePath.layer))

export const obtainJar = async (signal?: AbortSignal): Promise<string> => {
  if (findProgram(["java"]) === undefined) throw new ToolMissing(noJava)
  const jar = findJar().pipe(Effect.mapError(({ message }) => new ToolMissing(message)), Effect.provide(services))
  return Effect.runPromise(jar, { signal })
}
