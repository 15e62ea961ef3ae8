/** `lockstep init`: creates a cluster for this machine, or prepares one data directory. */
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { createLocalCluster, prepareDirectory } from "../common/dataDirectories.ts"
import { badInput } from "../common/Ending.ts"
import { defaultClusterFile, defaultDataDirectory } from "../common/localCluster.ts"
import { json, result } from "../common/results.ts"

const defaultServers = 3
const maxServers = 9
const defaultPort = 7001
/** The distance from a server's client port to its peer port, and from there to its HTTP port. */
const step = 100

const servers = Flag.Int("servers").pipe(
  Flag.withDescription(`number of servers, 1 to ${maxServers} (default ${defaultServers})`),
  Flag.optional
)
const port = Flag.Int("port").pipe(
  Flag.withDescription(
    `client port of s1; s2 uses the next port. Peer ports add ${step}, HTTP ports add ${2 * step} `
      + `(default ${defaultPort})`
  ),
  Flag.optional
)
const name = Flag.String("name").pipe(
  Flag.withDescription(
    `name of the cluster (default: that of the data in ${defaultDataDirectory}, or else local- and a random ending)`
  ),
  Flag.optional
)
const cluster = Flag.String("cluster").pipe(
  Flag.withDescription(`cluster file to create (default: ${defaultClusterFile})`),
  Flag.optional
)
const data = Flag.String("data").pipe(
  Flag.withDescription("prepare this data directory for a server that starts empty, and write no cluster file"),
  Flag.optional
)

const initDirectory = Effect.fnUntraced(function*(directory: string, json: boolean) {
  if (directory === "") return yield* badInput("--data: expected a directory")
  if (!(yield* prepareDirectory(directory)))
    return yield* badInput(`${directory}: already has data, and was not changed`)
  yield* result(json, { data: directory }, `Initialized ${directory}.`)
})

export const init = Command.make(
  "init",
  { servers, port, name, cluster, data, json },
  Effect.fnUntraced(function*({ data, json, ...given }) {
    if (Option.isSome(data)) {
      const other = Object.entries(given).find(([, value]) => Option.isSome<unknown>(value))
      if (other !== undefined) return yield* badInput(`--data writes no cluster file, so it takes no --${other[0]}`)
      return yield* initDirectory(data.value, json)
    }
    const servers = Option.getOrElse(given.servers, () => defaultServers)
    const port = Option.getOrElse(given.port, () => defaultPort)
    const cluster = Option.getOrElse(given.cluster, () => defaultClusterFile)
    const name = Option.getOrUndefined(given.name)
    if (servers < 1 || servers > maxServers) return yield* badInput(`--servers ${servers}: expected 1 to ${maxServers}`)
    const maxPort = 65_536 - 2 * step - servers
    if (port < 1 || port > maxPort) return yield* badInput(`--port ${port}: expected 1 to ${maxPort}`)
    if (name === "") return yield* badInput("--name: expected a name")
    const ports = Array.from({ length: servers }, (_, n) => port + n)
      .map((clients) => ({ clients, peers: clients + step, http: clients + 2 * step }))
    yield* createLocalCluster(cluster, ports, name)
    const commands = ports.map((_, n) => `s${n + 1}`).map((id) =>
      cluster === defaultClusterFile
        ? `lockstep serve --id ${id}`
        : `lockstep serve --cluster ${cluster} --id ${id} --data ${defaultDataDirectory}/${id}`
    )
    yield* Console.log(
      json
        ? JSON.stringify({ file: cluster, commands }, null, 2)
        : [`Wrote ${cluster}. Start each server in its own terminal:`, ...commands].join("\n  ")
    )
  })
)
