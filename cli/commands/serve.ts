/** `lockstep serve`: one server of a cluster, until it is told to stop or its disk fails. */
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { existsSync } from "node:fs"
import * as path from "node:path"
import { readClusterFile } from "../../src/shell/ClusterFile.ts"
import { createLocalCluster } from "../common/dataDirectories.ts"
import { badInput } from "../common/Ending.ts"
import { defaultClusterFile, defaultDataDirectory, noCluster, unusedPorts } from "../common/localCluster.ts"
import { ports } from "../common/portFlags.ts"
import { serving } from "../common/runServer.ts"

const cluster = Flag.String("cluster").pipe(
  Flag.withDescription(
    `cluster file, identical on all servers; requires --id and --data (default: ${defaultClusterFile})`
  ),
  Flag.optional
)
const id = Flag.String("id").pipe(
  Flag.withDescription("ID of this server, such as s1 (default: the only server in the cluster file)"),
  Flag.optional
)
const data = Flag.String("data").pipe(
  Flag.withDescription(`data directory, which has data or was prepared by lockstep init (default: ${defaultDataDirectory}/ID)`),
  Flag.optional
)
const trace = Flag.String("trace").pipe(
  Flag.withDescription(
    "write a trace of every step to this file, for lockstep validate; a sharded server writes one file per group, such "
      + "as trace.1.ndjson"
  ),
  Flag.optional
)
const join = Flag.Boolean("join").pipe(
  Flag.withDescription("join an existing cluster: wait until lockstep admin add makes this server a member"),
  Flag.withDefault(false)
)

type Names = Readonly<Record<"cluster" | "id" | "data", Option.Option<string>>>

/** The cluster file, id and data directory. Without any of them, a missing cluster file is created for one server. */
const withDefaults = Effect.fnUntraced(function*(given: Names & { readonly join: boolean }) {
  if (Option.isSome(given.cluster)) {
    // A forgotten --data must not start a deployed server on an empty directory.
    const all = Option.all({ cluster: given.cluster, id: given.id, data: given.data })
    return Option.isSome(all) ? all.value : yield* badInput("serve: --cluster requires --id and --data")
  }
  if (!existsSync(defaultClusterFile)) {
    if (given.join || Option.isSome(given.id) || Option.isSome(given.data)) return yield* badInput(noCluster)
    yield* createLocalCluster(defaultClusterFile, [yield* unusedPorts])
    yield* Console.error(`Wrote ${defaultClusterFile} for one server. Commands run in this directory use that file.`)
  }
  const ids = [...(yield* readClusterFile(defaultClusterFile)).addresses.keys()]
  const id = Option.getOrElse(given.id, () => ids.length === 1 && !given.join ? ids[0] : undefined)
  if (id === undefined) return yield* badInput(`serve: --id is required (${defaultClusterFile} has ${ids.join(", ")})`)
  const data = Option.getOrElse(given.data, () => path.join(defaultDataDirectory, id))
  return { cluster: defaultClusterFile, id, data }
})

export const serve = Command.make(
  "serve",
  { cluster, id, data, trace, join, ...ports },
  (given) => Effect.flatMap(withDefaults(given), (names) => serving({ ...given, ...names }))
)
