/**
 * The cluster of the working directory. Commands find it through its cluster file and have no default address, so a command
 * never reaches a server that nobody named.
 */
import * as Effect from "effect/Effect"
import { writeFileSync } from "node:fs"
import { createServer } from "node:net"
import type { AddressInfo, Server } from "node:net"
import { badInput } from "./Ending.ts"
import type { Ending } from "./Ending.ts"

export const defaultClusterFile = "lockstep.json"
/** Holds one data directory for each server. */
export const defaultDataDirectory = "lockstep-data"

/** The message for a command that has no flag and no file to find a cluster with. */
export const noCluster =
  `no ${defaultClusterFile} in this directory: pass --cluster FILE, or create a cluster with lockstep serve or lockstep init`

const loopback = "127.0.0.1"

export type PortNumbers = Readonly<Record<"peers" | "clients" | "http", number>>

/** Writes a cluster file for servers s1, s2, … on loopback. An existing file is never replaced. */
export const writeClusterFile = (
  file: string,
  name: string,
  servers: ReadonlyArray<PortNumbers>
): Effect.Effect<void, Ending> => {
  const lines = servers.map(({ clients, http, peers }, n) =>
    `    "s${n + 1}": { "peers": "${loopback}:${peers}", "clients": "${loopback}:${clients}", `
    + `"http": "${loopback}:${http}" }`
  )
  const text = `{\n  "cluster": ${JSON.stringify(name)},\n  "servers": {\n${lines.join(",\n")}\n  }\n}\n`
  return Effect.try({
    try: () => writeFileSync(file, text, { flag: "wx" }),
    catch: (error) => {
      const { code, message } = error as NodeJS.ErrnoException
      return badInput(`${file}: ${code === "EEXIST" ? "already exists, and was not changed" : message}`)
    }
  })
}

const listening = (): Promise<Server> =>
  new Promise((resolve, reject) => {
    const server = createServer().once("error", reject).listen(0, loopback, () => resolve(server))
  })

/** Three ports that are free now, chosen by the operating system. */
export const unusedPorts: Effect.Effect<PortNumbers, Ending> = Effect.tryPromise({
  try: async () => {
    const servers = await Promise.all([listening(), listening(), listening()])
    const [peers, clients, http] = servers.map((server) => (server.address() as AddressInfo).port)
    await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))))
    return { peers: peers!, clients: clients!, http: http! }
  },
  catch: (error) => badInput(`no free port on ${loopback}: ${(error as Error).message}`)
})
