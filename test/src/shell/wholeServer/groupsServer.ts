/**
 * A server process with two groups on one transport: the default group runs the key-value store, and `sums` a counter.
 * The parent starts `node groupsServer.ts OPTIONS`, and sends requests over the IPC channel.
 */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import type { Request } from "../../../../src/kv/Sessions.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { layerData } from "../../../../src/shell/startup/DataDirectory.ts"
import { serveGroup } from "../../../../src/shell/startup/GroupReplica.ts"
import { layerTcp, TransportCounts } from "../../../../src/shell/transport/Tcp.ts"
import { counter } from "../replica/Counter.ts"
import { layerTrusting } from "../transport/layerTrusting.ts"

export interface GroupsOptions {
  readonly id: string
  readonly folder: string
  /** Of `s1`, `s2`, … */
  readonly ports: ReadonlyArray<number>
}

export type Question =
  | { readonly about: "map"; readonly request: Request }
  | { readonly about: "sums"; readonly request: number }
  | { readonly about: "status" }

const { folder, id, ports } = JSON.parse(process.argv[2]!) as GroupsOptions
const addresses = new Map(ports.map((port, n) => [`s${n + 1}`, { host: "127.0.0.1", port }]))
const configuration = {
  servers: [...addresses.keys()],
  // Other programs may keep this one from running for a while.
  electionTimeout: { min: 1000, max: 2000 },
  heartbeatInterval: 100,
  maxRaftStateBytes: 300,
  settings: servedSettings
}

const storageOf = (group?: string) =>
  Layer.build(layerData({ cluster: "groups", id, folder, storage: "file", ...group === undefined ? {} : { group } }))

const serve = Effect.gen(function*() {
  const map = yield* Effect.provideContext(serveGroup(mapMachine, id, configuration), yield* storageOf())
  const sums = yield* Effect.provideContext(serveGroup(counter, id, configuration, "sums"), yield* storageOf("sums"))
  const counts = yield* TransportCounts
  const answer = (question: Question): Effect.Effect<unknown> => {
    switch (question.about) {
      case "map":
        return map.ask(question.request, 5000)
      case "sums":
        return sums.ask(question.request, 5000)
      case "status":
        return Effect.all({
          map: map.status,
          sums: sums.status,
          connections: Effect.map(counts, (all) => [...all.values()].map(({ out }) => out.connections))
        })
    }
  }
  process.on("message", ({ n, question }: { readonly n: number; readonly question: Question }) => {
    Effect.runFork(Effect.map(answer(question), (found) => process.send!({ n, found })))
  })
  return yield* Effect.raceFirst(map.failed, sums.failed)
})

await Effect.runPromise(
  serve.pipe(
    Effect.scoped,
    Effect.provide(
      layerTcp({
        cluster: "groups",
        id,
        agreement: {},
        listen: addresses.get(id)!,
        peers: new Map([...addresses].filter(([j]) => j !== id))
      }).pipe(Layer.provide(layerTrusting))
    )
  )
)
