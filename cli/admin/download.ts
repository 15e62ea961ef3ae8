/** Streams a large response from a server's HTTP endpoint. */
import * as Effect from "effect/Effect"
import { open, rm } from "node:fs/promises"
import { isDeepStrictEqual } from "node:util"
import { CurrentCluster } from "../../src/shell/ClusterFile.ts"
import type { ClusterFile } from "../../src/shell/ClusterFile.ts"
import { textOf } from "../../src/wire/Address.ts"
import type { Address } from "../../src/wire/Address.ts"
import { bodyOf, noRoute, reasonIn, send, Unanswered } from "./adminHttp.ts"

/** A server that sends nothing for so many milliseconds is gone. */
const patience = 30_000

/** The server's id, if the cluster file has its address, and the address. */
const nameOf = (cluster: ClusterFile | undefined, http: Address): string => {
  const [id = "the server"] = [...cluster?.addresses ?? []].find(([, at]) => isDeepStrictEqual(at.http, http)) ?? []
  return `${id} at ${textOf(http)}`
}

/** Into a new file that only its owner can read, durable when it returns. `onProgress` hears how many bytes there are. */
export const download = (
  http: Address,
  path: string,
  file: string,
  onProgress: (bytes: number) => void
): Effect.Effect<number, Unanswered> =>
  CurrentCluster.use(({ file: cluster }) =>
    Effect.tryPromise({
      try: async (interrupted) => {
        const silence = new AbortController()
        await rm(file, { force: true })
        const handle = await open(file, "w", 0o600)
        let timer = setTimeout(() => silence.abort(), patience)
        try {
          const signal = AbortSignal.any([interrupted, silence.signal])
          const response = await send(cluster, http, { method: "GET", path }, signal)
          if (response.statusCode !== 200) {
            const said = await bodyOf(cluster, response)
            // A route that exists explains its 404.
            throw new Error(
              response.statusCode === 404 && said === ""
                ? `${nameOf(cluster, http)} replies with ${noRoute(path)}`
                : reasonIn(response.statusCode!, said)
            )
          }
          let bytes = 0
          for await (const part of response as AsyncIterable<Uint8Array>) {
            clearTimeout(timer)
            await handle.writeFile(part)
            bytes += part.length
            onProgress(bytes)
            timer = setTimeout(() => silence.abort(), patience)
          }
          await handle.sync()
          return bytes
        } catch (error) {
          if (silence.signal.aborted) throw new Error(`nothing came for ${patience / 1000} seconds`, { cause: error })
          if ((error as NodeJS.ErrnoException).code !== "ECONNRESET") throw error
          throw new Error("the connection was closed before the end: see the server's log", { cause: error })
        } finally {
          clearTimeout(timer)
          await handle.close()
        }
      },
      catch: (error) => new Unanswered({ message: (error as Error).message, isUnsent: false })
    })
  )
