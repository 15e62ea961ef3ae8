// Goal: what servers know of each other's disks outlives them, and decides who counts. Method: their keepers on disks that forget,
// introduced to each other as the transport does it; the power cut after every operation.
import { Effect, Exit } from "effect"
import { describe, expect, test } from "vitest"
import { ForgetfulDisk } from "../../../../check/runs/simulation/disk/ForgetfulDisk.ts"
import { FakeServer, three } from "./FakeServer.ts"

const allMeet = async (lives: ReadonlyArray<FakeServer>) => {
  for (const one of lives) for (const other of lives) if (one !== other) expect(await one.dial(other)).toBeUndefined()
}

const cluster = async () => {
  const lives = await Promise.all(three.map((id) => FakeServer.begin(id)))
  await allMeet(lives)
  return lives as [FakeServer, FakeServer, FakeServer]
}

const other =
  "s1 has recorded a different disk of s2: the current disk may lack votes and log entries. Run lockstep admin replace s2"

describe("who counts", () => {
  test("at the very first start, whoever is known to enough of the others; later at once", async () => {
    const [s1, s2, s3] = await Promise.all([FakeServer.begin("s1"), FakeServer.begin("s2"), FakeServer.begin("s3")])
    expect(await s1.dial(s2)).toBeUndefined()
    expect(s1.counts).toBe(false)
    expect(await Effect.runPromise(s1.standing.waitingFor)).toEqual(["s3"])
    expect(await s1.dial(s3)).toBeUndefined()
    expect(s1.counts).toBe(true)
    await Effect.runPromise(s1.standing.counts)
    expect(await Effect.runPromise(s1.standing.waitingFor)).toEqual([])

    const again = await FakeServer.begin("s1", s1.disk)
    expect(again.counts).toBe(true)
    expect(await again.dial(s2)).toBeUndefined()
  })

  test("a server that is alone", async () => {
    expect((await FakeServer.begin("s1", undefined, undefined, { first: ["s1"] })).counts).toBe(true)
  })

  test("not who comes back with an empty folder: it is refused by name, until it replaces the old disk", async () => {
    const [s1, , s3] = await cluster()
    const wiped = await FakeServer.begin("s2")
    expect(await wiped.dial(s1)).toBe(other)
    expect(await wiped.dial(s3)).toBe(other.replace("s1", "s3"))
    expect(await s1.dial(wiped)).toBe(
      "s1 has recorded a different disk of s2: the current disk may lack votes and log entries. Run lockstep admin replace s2"
    )
    expect(wiped.counts).toBe(false)

    expect(await Effect.runPromise(wiped.standing.adopt("s3.2"))).toBe(false)
    expect(await Effect.runPromise(s3.standing.adopt("s3.2"))).toBe(false)
    expect(await Effect.runPromise(wiped.standing.adopt("s2.2"))).toBe(true)
    expect(await Effect.runPromise(wiped.standing.adopted)).toBe("s2.2")
    // It has yet to start anew.
    expect(await Effect.runPromise(wiped.standing.adopt("s2.3"))).toBe(false)
    const later = await FakeServer.begin("s2.2", wiped.disk, undefined, { first: [] })
    expect(later.counts).toBe(false)
    await Effect.runPromise(later.standing.goBy({ voters: [three], places: {} }))
    expect(await later.dial(s1)).toBeUndefined()
    expect(await later.dial(s3)).toBeUndefined()
    expect(later.counts).toBe(true)
  })

  test("a new disk, once enough of those know it that are left: two of five have lost theirs", async () => {
    const five = ["s1", "s2", "s3", "s4", "s5"]
    const begin = (id: string, first = five) => FakeServer.begin(id, undefined, undefined, { first })
    const all = await Promise.all(five.map((id) => begin(id)))
    await allMeet(all)
    const later = await begin("s5.2", [])
    await Effect.runPromise(later.standing.goBy({ voters: [five], places: {} }))
    expect(await Effect.runPromise(later.standing.waitingFor)).toEqual(["s1", "s2", "s3", "s4"])
    for (const life of all.slice(0, 3)) {
      expect(later.counts).toBe(false)
      expect(await later.dial(life)).toBeUndefined()
    }
    expect(later.counts).toBe(true)
  })

  test("a folder that has moved, once all others know of no later start; not an older one", async () => {
    const [s1, s2, s3] = await cluster()
    await s2.stop()
    const copy = s2.disk.copy()
    const moved = await FakeServer.begin("s2", copy.copy(), "a copy")
    expect(moved.counts).toBe(false)
    expect(await moved.dial(s1)).toBeUndefined()
    expect(await moved.dial(s3)).toBeUndefined()
    expect(moved.counts).toBe(true)

    const older = await FakeServer.begin("s2", copy, "another copy")
    expect(await older.dial(s1)).toBe(other)
    expect(older.counts).toBe(false)
  })

  test("not a copy that was made while its server ran", async () => {
    const [s1, s2] = await cluster()
    const copy = await FakeServer.begin("s2", s2.disk.copy(), "a copy")
    expect(copy.counts).toBe(false)
    expect(await copy.dial(s1)).toBe(other)
  })

  test("the folders of earlier programs, which have no names for disks; and nobody blank beside them", async () => {
    const disks = three.map((id) => {
      const disk = new ForgetfulDisk()
      disk.put("identity", Buffer.from(`{"cluster":"demo","id":"${id}"}\n`))
      return disk
    })
    const [s1, s2, s3] = await Promise.all(
      three.map((id, n) => FakeServer.begin(id, disks[n], undefined, { hasData: true }))
    ) as [FakeServer, FakeServer, FakeServer]
    expect([s1.counts, s2.counts, s3.counts]).toEqual([true, true, true])
    const wiped = await FakeServer.begin("s2")
    expect(await wiped.dial(s1)).toBe(
      "s1 may have seen a different disk of s2: the current disk may lack votes and log entries. Run lockstep admin replace s2"
    )
    await allMeet([s1, s2, s3])
    expect(await wiped.dial(s1)).toBe(other)
    // One of them hasn't been upgraded yet.
    expect(await Effect.runPromise(s1.standing.meet({ id: "s2" }))).toBeUndefined()
    expect(JSON.parse(disks[0]!.get("identity").toString())).toMatchObject({ cluster: "demo", id: "s1" })
  })
})

describe("the folder of a group", () => {
  const alone = { first: ["s1"] }
  /** A server that has started twice with this folder, and stopped in order. */
  const served = async () => {
    const part = new ForgetfulDisk()
    const disk = new ForgetfulDisk()
    const s1 = await FakeServer.begin("s1", disk, undefined, alone)
    expect(await s1.holds("1", part)).toBe(true)
    await s1.stop()
    const older = part.copy()
    const again = await FakeServer.begin("s1", disk, undefined, alone)
    expect(await again.holds("1", part)).toBe(true)
    const running = part.copy()
    await again.stop()
    return { disk, older, part, running }
  }

  test("is used as long as it is the one that the server's disk knows, wherever both are moved", async () => {
    const { disk, part } = await served()
    expect(await (await FakeServer.begin("s1", disk, undefined, alone)).holds("1", part.copy(), "moved")).toBe(true)
    expect(await (await FakeServer.begin("s1", disk, undefined, alone)).holds("2", new ForgetfulDisk())).toBe(true)
  })

  test("is used if only earlier programs have written there, and keeps its owner", async () => {
    const part = new ForgetfulDisk()
    const owner = { cluster: "demo", id: "s1", group: "1" }
    part.put("identity", Buffer.from(`${JSON.stringify(owner)}\n`))
    const s1 = await FakeServer.begin("s1", undefined, undefined, { ...alone, hasData: true })
    expect(await s1.holds("1", part)).toBe(true)
    expect(JSON.parse(part.get("identity").toString())).toMatchObject(owner)
  })

  test.each(["older", "running", "none"] as const)(
    "isn't, if it lacks a start (%s); then the server takes a new id",
    async (which) => {
      const { disk, part, ...copies } = await served()
      const other = which === "none" ? new ForgetfulDisk() : copies[which]
      const s1 = await FakeServer.begin("s1", disk, undefined, alone)
      expect(await Effect.runPromise(s1.standing.adopt("s1.2"))).toBe(false)
      expect(await s1.holds("1", other, "a copy")).toBe(false)
      // The right one is still welcome.
      expect(await (await FakeServer.begin("s1", disk.copy(), undefined, alone)).holds("1", part)).toBe(true)
      expect(await Effect.runPromise(s1.standing.adopt("s1.2"))).toBe(true)
      await s1.stop()
      expect(await (await FakeServer.begin("s1.2", disk, undefined, { first: [] })).holds("1", other, "a copy")).toBe(
        true
      )
    }
  )

  test("is an earlier disk's once the server has a new id, also if there was nothing in it when the server started", async () => {
    const { disk } = await served()
    const s1 = await FakeServer.begin("s1", disk, undefined, { ...alone, hasData: false })
    expect(await s1.holds("1", new ForgetfulDisk())).toBe(false)
    expect(await s1.holds("2", new ForgetfulDisk())).toBe(true)
    expect(await Effect.runPromise(s1.standing.adopt("s1.2"))).toBe(true)
    expect(JSON.parse(disk.get("identity").toString())).toMatchObject({ id: "s1.2", earlier: "s1" })
  })
})

test("whatever a power cut leaves, it is what was known before a change or after it, with all that was told", async () => {
  let kept = 0
  for (let last = 1;; last++) {
    const disk = new ForgetfulDisk()
    let told = 0
    const others = await Promise.all([FakeServer.begin("s2"), FakeServer.begin("s3")])
    disk.fault = (_operation, _name, count) => count > last ? "fail" : undefined
    const s1 = await FakeServer.begin("s1", disk).catch(() => undefined)
    for (const one of s1 === undefined ? [] : others) {
      const answer = await Effect.runPromise(Effect.exit(s1!.standing.meet({ ...one.standing.own, id: one.id })))
      if (Exit.isSuccess(answer)) told++
    }
    let chance = last
    const after = disk.powerCut((n) => (chance = (chance * 48271) % 2147483647) % n)
    const found = after.files.includes("identity") ? JSON.parse(after.get("identity").toString()).disk : { book: {} }
    expect(Object.keys(found.book).length).toBeGreaterThanOrEqual(told)
    await FakeServer.begin("s1", after)
    kept = Math.max(kept, told)
    if (disk.operations <= last) break
  }
  expect(kept).toBe(2)
})
