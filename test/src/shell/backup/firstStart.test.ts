// Goal: restored servers whose clocks differ agree on one epoch before they serve or migrate anything. Method: real
// replicas in memory, on a network that at first loses all entries; one server starts late, and one starts twice.
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as Schedule from "effect/Schedule"
import { expect, test } from "vitest"
import { Port } from "../../../../check/runs/simulation/replicas/Port.ts"
import { epochAt, epochOf } from "../../../../src/kv/Epochs.ts"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import { proposeEpoch, restoredRecord } from "../../../../src/shell/backup/firstStart.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import type { Configuration } from "../../../../src/shell/Configuration.ts"
import { replicate } from "../../../../src/shell/replica/Replica.ts"
import type { StorageRecord } from "../../../../src/shell/Storage.ts"
import { layerMemory } from "../../../../src/shell/storage/Memory.ts"
import { Transport } from "../../../../src/shell/Transport.ts"
import type { Parcel } from "../../../../src/shell/Transport.ts"

const servers = ["s1", "s2", "s3"]
const configuration: Configuration = {
  servers,
  electionTimeout: { min: 150, max: 300 },
  heartbeatInterval: 30,
  maxRaftStateBytes: -1,
  settings: servedSettings
}

const restoredDisk = (): Array<StorageRecord> => {
  const record = restoredRecord({ index: 7, term: 3, members: servers })
  return [{ ...record, snapshot: { ...record.snapshot!, data: [...mapMachine.piecesOf(mapMachine.init, 100)] } }]
}

const proposeAt = (unixMs: number, id: string, disk: Array<StorageRecord>) =>
  Clock.clockWith((clock) =>
    proposeEpoch(id).pipe(
      Effect.provideService(
        Clock.Clock,
        Object.create(clock, {
          currentTimeMillis: { value: Effect.succeed(unixMs) }
        })
      ),
      Effect.provide(layerMemory(disk))
    )
  )

test("each server proposes once, in a term of its own; a server that was never restored proposes nothing", async () => {
  const terms: Array<number> = []
  for (const id of servers) {
    const disk = restoredDisk()
    for (const unixMs of [1000, 2000]) await Effect.runPromise(proposeAt(unixMs, id, disk))
    expect(disk.slice(1)).toMatchObject([{ currentTerm: 6, log: { append: [{ value: "***restored 100000 " }] } }])
    terms.push(disk[1]!.log.append[0]!.term)
  }
  expect(terms).toEqual([4, 5, 6])
  const ordinary = [{ ...restoredDisk()[0]!, votedFor: null }]
  await Effect.runPromise(proposeAt(1000, "s1", ordinary))
  expect(ordinary).toHaveLength(1)
})

test("all restored servers adopt the first leader's epoch", () =>
  Effect.runPromise(
    Effect.gen(function*() {
      const inboxes = new Map<string, Port<Parcel>>()
      let losesEntries = true
      const start = Effect.fnUntraced(function*(id: string, unixMs: number) {
        const [disk, inbox] = [restoredDisk(), new Port<Parcel>()]
        inboxes.set(id, inbox)
        yield* proposeAt(unixMs, id, disk)
        const send = (parcels: ReadonlyArray<Parcel>) => {
          for (const parcel of parcels) {
            const to = inboxes.get(parcel.message.dest)
            if (to && !(losesEntries && parcel.message.type === "AppendEntriesRequest")) to.put(parcel)
          }
        }
        const transport = Layer.succeed(Transport, { send, listen: inbox.listen })
        const context = yield* Layer.build(Layer.merge(layerMemory(disk), transport))
        return yield* Effect.provideContext(replicate(mapMachine, id, configuration), context)
      })
      const eventually = <A>(read: Effect.Effect<A>, until: (found: A) => boolean) =>
        Effect.repeat(read, { until, schedule: Schedule.spaced(2) })

      // Of these two, s2 has the later entry.
      const [s1, s2] = [yield* start("s1", 1000), yield* start("s2", 2000)]
      yield* eventually(s2.status, ({ role }) => role === "leader")
      expect(yield* s2.applied).toMatchObject({ index: 7, leader: null })
      losesEntries = false
      const open = Effect.forEach([s1, s2], ({ ask }) => ask({ type: "open", timeout: 1000 }))
      const replies = yield* eventually(
        Effect.map(open, (answers) => answers.flatMap((answer) => answer.type === "replied" ? [answer.reply] : [])),
        ({ length }) => length > 0
      )
      expect(replies[0]!.session).toBeGreaterThan(epochAt(2000))

      const s3 = yield* start("s3", 3000)
      for (const { applied } of [s1, s2, s3]) {
        const { state } = yield* eventually(applied, ({ index }) => index > 7)
        expect(epochOf(state)).toBe(epochAt(2000))
      }
    }).pipe(Effect.scoped, Effect.provide(Logger.layer([])))
  ))
