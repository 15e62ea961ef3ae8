/** `lockstep init`: writes a cluster file for servers on this machine. */
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { clusterFlag } from "../common/clusterFlag.ts"
import { badInput } from "../common/Ending.ts"
import {
  defaultClusterFile,
  defaultClusterName,
  defaultDataDirectory,
  writeClusterFile
} from "../common/localCluster.ts"
import { json } from "../common/results.ts"

const maxServers = 9
/** The distance from a server's client port to its peer port, and from there to its HTTP port. */
const step = 100

const servers = Flag.Int("servers").pipe(
  Flag.withDescription(`number of servers, 1 to ${maxServers} (default 3)`),
  Flag.withDefault(3)
)
const port = Flag.Int("port").pipe(
  Flag.withDescription(
    `client port of s1; s2 uses the next port. Peer ports add ${step}, HTTP ports add ${2 * step} (default 7001)`
  ),
  Flag.withDefault(7001)
)
const name = Flag.String("name").pipe(
  Flag.withDescription(`name of the cluster (default: ${defaultClusterName})`),
  Flag.withDefault(defaultClusterName)
)
const flags = { servers, port, name, cluster: clusterFlag("cluster file to create"), json }

export const init = Command.make(
  "init",
  flags,
  Effect.fnUntraced(function*({ cluster, json, name, port, servers }) {
    if (servers < 1 || servers > maxServers) return yield* badInput(`--servers ${servers}: expected 1 to ${maxServers}`)
    const maxPort = 65_536 - 2 * step - servers
    if (port < 1 || port > maxPort) return yield* badInput(`--port ${port}: expected 1 to ${maxPort}`)
    if (name === "") return yield* badInput("--name: expected a name")
    const ports = Array.from({ length: servers }, (_, n) => port + n)
      .map((clients) => ({ clients, peers: clients + step, http: clients + 2 * step }))
    yield* writeClusterFile(cluster, name, ports)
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
