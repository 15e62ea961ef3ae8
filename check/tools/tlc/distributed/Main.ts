/** The Java arguments that the server and the workers of TLC's distributed mode share. */
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import { delimiter } from "node:path"
import { addressOf } from "../../../../src/wire/Address.ts"
import type { Address } from "../../../../src/wire/Address.ts"
import { mended } from "../mended.ts"
import { classFile } from "./classFile.ts"
import { exportedSetClass } from "./exportedSetClass.ts"
import { mendDistributedClass } from "./mendDistributedClass.ts"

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
    const dir = yield* files.makeTempDirectoryScoped({ prefix: "lockstep-" })
    yield* files.writeFile(`${dir}/ListenOn.class`, classFile)
    yield* files.writeFile(`${dir}/ExportedSet.class`, exportedSetClass)
    return [
      "-Dtlc2.tool.fp.FPSet.impl=ExportedSet",
      `-D${packageName}.TLCServer.port=${port}`,
      `-D${packageName}.TLCServer.report=${reportMs}`,
      `-Djava.rmi.server.hostname=${host}`,
      "-cp",
      `${dir}${delimiter}${jar}`,
      ...mended(jar, dir, "ListenOn", ["MendDistributed", mendDistributedClass]),
      host,
      `${packageName}.${name}`
    ]
  }
)
