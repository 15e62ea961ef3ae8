/** A worker of TLC's distributed mode: computes the successors of the states that its server (Serve.ts) sends. */
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as Runtime from "effect/Runtime"
import * as Stream from "effect/Stream"
import * as ChildProcess from "effect/process/ChildProcess"
import { connect } from "node:net"
import { textOf } from "../../../../src/wire/Address.ts"
import type { Address } from "../../../../src/wire/Address.ts"
import { starting, withoutJava } from "../Jar.ts"
import { javaCommand } from "../javaOptions.ts"
import { failedStart } from "../javaVersion.ts"
import { withoutPickedUp } from "../messages.ts"
import { crashOf, TlcCrashed } from "../Tlc.ts"
import { mainOf, packageName } from "./Main.ts"
import { workerNews } from "./workerNews.ts"

/** Between two looks at whether the server is there. */
const lookMs = 2_000

/** How long a worker may take to end by itself once its server has gone, which it does when all is explored. */
const farewellMs = 10_000

/** The server ended before all was explored, or before this worker had joined. */
export class ServerGone extends Data.TaggedError("ServerGone")<{ readonly message: string }> {
  override readonly [Runtime.errorExitCode] = 3
}

/** The address of this machine by which others reach what it has connected to; undefined: nobody answers there. */
const ownAddressTowards = ({ host, port }: Address): Promise<string | undefined> =>
  new Promise((resolve) => {
    const socket = connect({ host, port, timeout: lookMs })
    const done = (address: string | undefined) => {
      resolve(address)
      socket.destroy()
    }
    socket.on("connect", () => done(socket.localAddress)).on("timeout", () => done(undefined)).on(
      "error",
      () => done(undefined)
    )
  })

export interface WorkerOptions {
  readonly jar: string
  readonly server: Address
  readonly threads: number
  /** Receives the lines for the user: the worker waits, has joined, or has found a violation or an error. */
  readonly onNews: (line: string) => void
}

/** Runs a worker until the server stops its workers. The server may start later than the worker. */
export const joinServer = Effect.fnUntraced(
  function*({ jar, onNews, server, threads }: WorkerOptions) {
    let host = yield* Effect.promise(() => ownAddressTowards(server))
    if (host === undefined) onNews(`waiting for a server at ${textOf(server)}`)
    while (host === undefined) {
      yield* Effect.sleep(lookMs)
      host = yield* Effect.promise(() => ownAddressTowards(server))
    }
    const files = yield* FileSystem.FileSystem
    const temporary = yield* files.makeTempDirectoryScoped({ prefix: "tlc-" })
    const command = javaCommand(temporary, [
      `-D${packageName}.TLCWorker.threadCount=${threads}`,
      // Otherwise nobody is told which property is violated.
      "-Dsun.rmi.server.exceptionTrace=true",
      ...yield* mainOf(jar, "TLCWorker", host, server.port),
      server.host.includes(":") ? `[${server.host}]` : server.host
    ])
    const java = yield* ChildProcess.make(...command, {
      stdin: "ignore",
      killSignal: "SIGTERM",
      forceKillAfter: "2 seconds"
    })
    let joined = false
    let completed = false
    let first = ""
    const tell = workerNews(onNews)
    const reading = java.all.pipe(
      Stream.decodeText(),
      Stream.splitLines,
      Stream.runForEach((line) =>
        Effect.sync(() => {
          joined ||= /worker with \d+ threads? ready/.test(line)
          completed ||= line.includes("work completed")
          first ||= withoutPickedUp(line)
          tell(line)
        })
      )
    )
    const toItsEnd = Effect.all([java.exitCode, reading], { concurrency: "unbounded" })
    const withoutServer = Effect.gen(function*() {
      while ((yield* Effect.promise(() => ownAddressTowards(server))) !== undefined) yield* Effect.sleep(lookMs)
      yield* Effect.sleep(farewellMs)
    })
    const [exitCode = 0] = (yield* Effect.raceFirst(toItsEnd, withoutServer)) ?? []
    if (completed) return
    if (exitCode !== 0 && !joined) return yield* starting(() => failedStart(first))
    if (exitCode !== 0) return yield* new TlcCrashed({ message: `TLC's Java ended with exit code ${exitCode}` })
    return yield* new ServerGone({
      message: `the server at ${textOf(server)} is gone before ${
        joined ? "all was explored" : "this worker had joined"
      }`
    })
  },
  Effect.scoped,
  Effect.catchTag(
    "PlatformError",
    (error) =>
      Effect.fail(
        error.reason._tag === "NotFound" ? withoutJava() : crashOf(error)
      )
  )
)
