// Goal: a log that has lost its end is refused, and an intact one never is. Method: an identity store and the file
// engine share a simulated disk, which fails at every operation in turn, or whose files are shortened.
import { Effect, Exit, Scope } from "effect"
import { describe, expect, test } from "vitest"
import { chooser, ForgetfulDisk } from "../../../../check/runs/simulation/disk/ForgetfulDisk.ts"
import { command, commands, eventful } from "../../../../check/runs/simulation/disk/records.ts"
import type { Position } from "../../../../src/shell/identity/DiskIdentity.ts"
import { keep } from "../../../../src/shell/identity/IdentityStore.ts"
import type { IdentityStore } from "../../../../src/shell/identity/IdentityStore.ts"
import { refuseOutdated } from "../../../../src/shell/identity/RecordedEnd.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import type { StorageRecord } from "../../../../src/shell/Storage.ts"
import { fileLog } from "../../../../src/shell/storage/FileLog.ts"
import { defaultGroup } from "../../../../src/shell/Transport.ts"
import { long } from "../../../support/long.ts"
import { FakeServer, silently, three } from "./FakeServer.ts"

/** A segment holds about three records. */
const segmentBytes = 300

interface Life {
  readonly standing: IdentityStore
  readonly log: Storage["Service"]
  /** Lets the identity store work after each record. */
  readonly save: (records: ReadonlyArray<StorageRecord>) => Promise<void>
  readonly stop: () => Promise<void>
}

const settle = (): Promise<void> => silently(Effect.forEach([1, 2, 3], () => Effect.yieldNow, { discard: true }))

/** The directory is admitted at its first start, as one that an older version has left. */
const start = async (disk: ForgetfulDisk, { file = "its own", founders = [three], id = "s2" } = {}): Promise<Life> => {
  const scope = Scope.makeUnsafe()
  const log = await silently(Scope.provide(fileLog(disk, segmentBytes), scope))
  const kept = keep(disk, () => Effect.succeed(file), { id, founders, hasData: true, log })
  const standing = await silently(Scope.provide(kept, scope))
  const save: Life["save"] = async (records) => {
    for (const record of records) await silently(log.save(record)).then(settle)
  }
  return { standing, log, save, stop: () => silently(Scope.close(scope, Exit.void)) }
}

/** A disk that has saved these records, after a clean shutdown or a kill. */
const diskAfter = async (records: ReadonlyArray<StorageRecord>, end: "stop" | "kill"): Promise<ForgetfulDisk> => {
  const disk = new ForgetfulDisk()
  const life = await start(disk)
  await life.save(records)
  const killed = disk.copy()
  await life.stop()
  return end === "stop" ? disk : killed
}

const lastSegment = (disk: ForgetfulDisk): string => disk.files.filter((name) => name.startsWith("log-")).sort().at(-1)!

/** A copy whose last segment ends within this record. */
const cutAt = (disk: ForgetfulDisk, sequence: number): ForgetfulDisk => {
  const cut = disk.copy()
  const bytes = disk.get(lastSegment(disk))
  const at = bytes.indexOf(`"sequence":${sequence},`)
  expect(at).toBeGreaterThan(0)
  cut.put(lastSegment(disk), bytes.subarray(0, at))
  return cut
}

const s1 = { id: "s1", disk: "AAAA", starts: 1, blank: false }
const s3 = { ...s1, id: "s3" }

const told = (standing: IdentityStore, position: Position, group = defaultGroup): Promise<string | undefined> =>
  silently(standing.welcomed({ ...s1, acknowledged: [[group, position]] }))

describe("an intact log is admitted", () => {
  test.each(["stop", "fail", "full"] as const)(
    "after a fault (%s) at any operation, and a power cut",
    long,
    async (fault) => {
      let recorded = 0
      for (let last = 1, isReached = true; isReached; last++) {
        const disk = new ForgetfulDisk()
        // A process that has stopped does nothing more. After any other fault, it still shuts down.
        disk.fault = (_, __, count) => count === last || (fault === "stop" && count > last) ? fault : undefined
        for (const records of [eventful.slice(0, 6), eventful.slice(6)]) {
          const life = await start(disk).catch(() => undefined)
          const isSaved = await life?.save(records).then(() => true, () => false)
          await life?.stop()
          if (isSaved !== true) break
        }
        isReached = disk.operations >= last
        const cuts = [disk.powerCut(chooser(last)), disk.powerCut(() => 0)]
        // The next process may also read what only the page cache has, and lose its power later.
        const next = disk.handedOver()
        expect((await start(next)).standing.own.blank, `operation ${last}`).toBe(false)
        for (const after of [...cuts, next.powerCut(() => 0)]) {
          expect((await start(after)).standing.own.blank, `operation ${last}`).toBe(false)
          recorded = Math.max(recorded, JSON.parse(after.get("identity").toString()).disk.end)
        }
      }
      expect(recorded).toBe(eventful.at(-1)!.sequence)
    }
  )

  test("after a move, once its peers have confirmed it", async () => {
    const { standing } = await start(await diskAfter(eventful, "stop").then(withPeers), { file: "a copy" })
    for (const peer of [s1, s3]) expect(await silently(standing.welcomed(peer))).toBeUndefined()
    expect(standing.own.blank).toBe(false)
  })

  test("if a later leader has truncated an entry that it had acknowledged", async () => {
    const { log, standing } = await start(await diskAfter(eventful.slice(0, 6), "kill"))
    expect(await silently(log.end)).toEqual({ sequence: 6, term: 2, index: 3 })
    expect(await told(standing, { term: 1, index: 4 })).toBeUndefined()
    expect(await told(standing, { term: 2, index: 3 })).toBeUndefined()
    expect(standing.own.blank).toBe(false)
  })

  test("with the identity file of 0.3.0, which records no end", async () => {
    const disk = await diskAfter(commands(5), "stop")
    const old = { starts: 1, marks: "AAAA", standing: "counts", stopped: true, book: {}, file: "its own" }
    disk.put("identity", Buffer.from(JSON.stringify({ cluster: "demo", id: "s2", disk: old })))
    expect((await start(disk)).standing.own.blank).toBe(false)
    expect((await start(cutAt(disk, 5))).standing.own.blank).toBe(true)
  })

  test("if a peer of another cluster reports more", async () => {
    const { standing } = await start(await diskAfter(commands(5), "stop").then(withPeers))
    const stranger = { ...s1, disk: "BBBB", acknowledged: [[defaultGroup, { term: 9, index: 9 }]] } as const
    expect(await silently(standing.welcomed(stranger))).toContain("a different disk of s1")
    expect(standing.own.blank).toBe(false)
  })
})

/** The disk after one more life, in which it has met its peers. */
const withPeers = async (disk: ForgetfulDisk): Promise<ForgetfulDisk> => {
  const life = await start(disk)
  for (const peer of [s1, s3]) await silently(life.standing.meet(peer))
  await life.stop()
  return disk
}

test("the identity file is written once for each segment, and not for each save", async () => {
  const disk = new ForgetfulDisk()
  const life = await start(disk)
  let writes = 0
  disk.fault = (operation, name) => void (writes += Number(operation === "sync" && name.startsWith("identity")))
  await life.save(commands(12))
  const segments = disk.files.filter((name) => name.startsWith("log-")).length
  expect(segments).toBeLessThan(6)
  expect(writes).toBe(segments)
})

describe("a log that has lost its end", () => {
  const refusal = "the log of s2 has lost its end: it ends at step 4, but had reached step 5. "
    + "Run lockstep admin replace s2"

  test("is refused at every start, until the missing part is put back", async () => {
    const whole = await diskAfter(commands(5), "stop")
    const disk = cutAt(whole, 5)
    for (let starts = 0; starts < 2; starts++) {
      const { standing, stop } = await start(disk)
      expect(await silently(standing.meet(s1))).toBe(refusal)
      expect(await silently(standing.welcomed(s3))).toBe(refusal)
      expect([standing.own.blank, await silently(standing.waitingFor)]).toEqual([true, ["s1", "s3"]])
      await stop()
    }
    disk.put(lastSegment(whole), whole.get(lastSegment(whole)))
    expect((await start(disk)).standing.own.blank).toBe(false)
  })

  test("is admitted under a new id", async () => {
    const disk = cutAt(await diskAfter(commands(5), "stop"), 5)
    const life = await start(disk)
    expect(await silently(life.standing.adopt("s2.2"))).toBe(true)
    await life.stop()
    const { standing } = await start(disk, { id: "s2.2", founders: [] })
    await silently(standing.goBy({ voters: [three], changed: true }))
    expect(standing.own.blank).toBe(true)
    for (const peer of [s1, s3]) expect(await silently(standing.welcomed(peer))).toBeUndefined()
    expect(standing.own.blank).toBe(false)
  })

  test("is refused if it lacks only a vote", async () => {
    expect((await start(cutAt(await diskAfter(eventful.slice(0, 5), "stop"), 5))).standing.own.blank).toBe(true)
  })

  test.each([1, 2, 5, 9, 10])("is refused after a crash if its last segment is gone (%i records)", async (count) => {
    const disk = await diskAfter(commands(count), "kill")
    disk.lose(lastSegment(disk))
    expect((await start(disk)).standing.own.blank).toBe(true)
  })

  test("goes unnoticed after a crash within its last segment, until a leader reports an acknowledgement", async () => {
    const disk = cutAt(await diskAfter(commands(2), "kill"), 2)
    const life = await start(disk)
    expect(life.standing.own.blank).toBe(false)
    // Neither a later term nor later entries hide what the log lacked at the start.
    await life.save([{ ...command(2), sequence: 7, currentTerm: 2 }])
    expect(await told(life.standing, { term: 1, index: 1 })).toBeUndefined()
    expect(await told(life.standing, { term: 1, index: 2 })).toContain("it had acknowledged index 2 in term 1")
    expect(await silently(life.standing.adopted)).toBe("s2")
    expect(await silently(life.standing.adopt("s2.2"))).toBe(false)
    const { standing } = await start(disk.powerCut(() => 0))
    expect(await silently(standing.meet(s3))).toContain("it lacks entries that it has acknowledged")
    expect(await silently(standing.adopt("s2.2"))).toBe(true)
  })

  test("keeps a server without peers from starting, and one with recorded peers waiting", async () => {
    const disk = new ForgetfulDisk()
    const life = await start(disk, { founders: [["s2"]] })
    await life.save(commands(2))
    const alone = disk.copy()
    await silently(life.standing.meet(s1))
    await life.stop()
    alone.lose("log-1")
    await expect(start(alone, { founders: [["s2"]] })).rejects.toMatchObject({ kind: "corrupt" })
    const { standing } = await start(cutAt(disk, 2), { founders: [["s2"]] })
    expect([standing.own.blank, await silently(standing.waitingFor)]).toEqual([true, ["s1"]])
  })

  test("is refused by a command that would change it", async () => {
    const check = (disk: ForgetfulDisk): Promise<void> =>
      silently(Effect.scoped(
        Effect.provideServiceEffect(
          refuseOutdated(disk, () => Effect.succeed("its own")),
          Storage,
          fileLog(disk, segmentBytes)
        )
      ))
    const whole = await diskAfter(commands(5), "stop")
    await expect(check(cutAt(whole, 5))).rejects.toThrow("it ends at step 4, but had reached step 5")
    await expect(check(whole)).resolves.toBeUndefined()
  })
})

describe("the log of a group", () => {
  const alone = { founders: [["s2"]] }
  const logAt = (sequence: number) => ({
    end: Effect.succeed({ sequence, term: 1, index: sequence }),
    newSegment: Effect.never
  })
  /** Whether a start may use the directory, whose log has this many records. */
  const holds = async (disk: ForgetfulDisk, part: ForgetfulDisk, records: number): Promise<boolean> => {
    const server = await FakeServer.begin("s2", disk, undefined, alone)
    return await server.holds("1", part, undefined, logAt(records)).finally(() => server.stop())
  }

  test("is refused while it is shorter than it was", async () => {
    const [disk, part] = [new ForgetfulDisk(), new ForgetfulDisk()]
    const results: Array<boolean> = []
    for (const records of [5, 4, 4, 5, 6, 5]) results.push(await holds(disk, part, records))
    expect(results).toEqual([true, false, false, true, true, false])
  })

  test("does not restart the server once it is refused", async () => {
    const [disk, part] = [new ForgetfulDisk(), new ForgetfulDisk()]
    expect(await holds(disk, part, 5)).toBe(true)
    const server = await FakeServer.begin("s2", disk, undefined, alone)
    expect(await server.holds("1", part, undefined, logAt(4))).toBe(false)
    expect(await told(server.standing, { term: 1, index: 5 }, "1")).toBeUndefined()
    expect(await silently(server.standing.adopt("s2.2"))).toBe(true)
  })

  test.each(["before", "after"])("is refused for good if a leader reports more %s the group starts", async (when) => {
    const [disk, part] = [new ForgetfulDisk(), new ForgetfulDisk()]
    const server = await FakeServer.begin("s2", disk, undefined, alone)
    if (when === "before") expect(await told(server.standing, { term: 1, index: 6 }, "1")).toBeUndefined()
    expect(await server.holds("1", part, undefined, logAt(5))).toBe(when === "after")
    expect(await server.holds("2", new ForgetfulDisk(), undefined, logAt(5))).toBe(true)
    if (when === "after") expect(await told(server.standing, { term: 1, index: 6 }, "1")).toContain("group 1 on s2")
    await server.stop()
    expect(await holds(disk, part, 9)).toBe(false)
  })
})
