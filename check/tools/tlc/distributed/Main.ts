/** The Java arguments that the server and the workers of TLC's distributed mode share. */
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import { addressOf } from "../../../../src/wire/Address.ts"
import type { Address } from "../../../../src/wire/Address.ts"
import { starting } from "../Jar.ts"
import { mended } from "../mended.ts"

/** Where TLC's servers listen unless told. */
export const usualPort = 10_997

/** The address in `HOST` or `HOST:PORT`. Without a text, the server is open to this machine only. */
export const serverAddress = (text = "127.0.0.1"): Address | undefined =>
  addressOf(text) ?? addressOf(`${text}:${usualPort}`)

export const packageName = "tlc2.tool.distributed"

/** Between two reports of a server. */
const reportMs = 3_000

/** One of the two main classes, with its remote objects on one address only. */
export const mainOf = Effect.fnUntraced(
  function*(jar: string, name: "TLCServer" | "TLCWorker", host: string, port: number) {
    const files = yield* FileSystem.FileSystem
    const directory = yield* files.makeTempDirectoryScoped({ prefix: "lockstep-" })
    const start = { jar, program: "distributed", directory, main: "lockstep.ListenOn" } as const
    return [
      "-Dtlc2.tool.fp.FPSet.impl=lockstep.ExportedSet",
      `-D${packageName}.TLCServer.port=${port}`,
      `-D${packageName}.TLCServer.report=${reportMs}`,
      `-Djava.rmi.server.hostname=${host}`,
      ...yield* starting((signal) => mended({ ...start, signal })),
      host,
      `${packageName}.${name}`
    ]
  }
)
