// Goal: the records of peers' disks survive restarts, and decide which disks are admitted. Method: identity stores on
// simulated disks, which meet as in the transport's handshake, and a power cut after every operation.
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

describe("disk admission", () => {
  test("a new disk is admitted once enough peers have recorded it, and at once after a restart", async () => {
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

  test("the disk of a sole server is admitted at once", async () => {
    expect((await FakeServer.begin("s1", undefined, undefined, { founders: [["s1"]] })).counts).toBe(true)
  })

  test("a wiped directory is refused by name, until it replaces the old disk under a new id", async () => {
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
    const later = await FakeServer.begin("s2.2", wiped.disk, undefined, { founders: [] })
    expect(later.counts).toBe(false)
    await Effect.runPromise(later.standing.goBy({ voters: [three], changed: true }))
    expect(await later.dial(s1)).toBeUndefined()
    expect(await later.dial(s3)).toBeUndefined()
    expect(later.counts).toBe(true)
  })

  test("a founder of a group of five is admitted only once all four peers have recorded it", async () => {
    const five = ["s1", "s2", "s3", "s4", "s5"]
    const [s1, ...peers] = await Promise.all(
      five.map((id) => FakeServer.begin(id, undefined, undefined, { founders: [five] }))
    )
    for (const peer of peers) {
      expect(s1.counts).toBe(false)
      expect(await s1.dial(peer)).toBeUndefined()
    }
    expect(s1.counts).toBe(true)
  })

  test("a replacement disk in a group of five is admitted once three peers have recorded it", async () => {
    const five = ["s1", "s2", "s3", "s4", "s5"]
    const begin = (id: string, founders = [five]) => FakeServer.begin(id, undefined, undefined, { founders })
    const all = await Promise.all(five.map((id) => begin(id)))
    await allMeet(all)
    const later = await begin("s5.2", [])
    await Effect.runPromise(later.standing.goBy({ voters: [five], changed: true }))
    expect(await Effect.runPromise(later.standing.waitingFor)).toEqual(["s1", "s2", "s3", "s4"])
    for (const life of all.slice(0, 3)) {
      expect(later.counts).toBe(false)
      expect(await later.dial(life)).toBeUndefined()
    }
    expect(later.counts).toBe(true)
  })

  test("a moved directory is admitted once all peers confirm it, and an older copy is refused", async () => {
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

  test("a copy that was made while its server ran is refused", async () => {
    const [s1, s2] = await cluster()
    const copy = await FakeServer.begin("s2", s2.disk.copy(), "a copy")
    expect(copy.counts).toBe(false)
    expect(await copy.dial(s1)).toBe(other)
  })

  test("directories of older versions are admitted without a disk identity, but a wiped one is not", async () => {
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
    expect(JSON.parse(disks[0]!.get("identity").toString())).toMatchObject({ cluster: "demo", id: "s1" })
  })
})

describe("the directory of a group", () => {
  const alone = { founders: [["s1"]] }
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

  test("is accepted if the server's disk has recorded it, even after a move", async () => {
    const { disk, part } = await served()
    expect(await (await FakeServer.begin("s1", disk, undefined, alone)).holds("1", part.copy(), "moved")).toBe(true)
    expect(await (await FakeServer.begin("s1", disk, undefined, alone)).holds("2", new ForgetfulDisk())).toBe(true)
  })

  test("is accepted if only older versions have written it, and keeps its owner", async () => {
    const part = new ForgetfulDisk()
    const owner = { cluster: "demo", id: "s1", group: "1" }
    part.put("identity", Buffer.from(`${JSON.stringify(owner)}\n`))
    const s1 = await FakeServer.begin("s1", undefined, undefined, { ...alone, hasData: true })
    expect(await s1.holds("1", part)).toBe(true)
    expect(JSON.parse(part.get("identity").toString())).toMatchObject(owner)
  })

  test.each(["older", "running", "none"] as const)(
    "is refused if it lacks the latest start (%s), until the server takes a new id",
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
      expect(await (await FakeServer.begin("s1.2", disk, undefined, { founders: [] })).holds("1", other, "a copy"))
        .toBe(
          true
        )
    }
  )

  test("is attributed to the old disk once the server has a new id, even if it was empty at the start", async () => {
    const { disk } = await served()
    const s1 = await FakeServer.begin("s1", disk, undefined, { ...alone, hasData: false })
    expect(await s1.holds("1", new ForgetfulDisk())).toBe(false)
    expect(await s1.holds("2", new ForgetfulDisk())).toBe(true)
    expect(await Effect.runPromise(s1.standing.adopt("s1.2"))).toBe(true)
    expect(JSON.parse(disk.get("identity").toString())).toMatchObject({ id: "s1.2", earlier: "s1" })
  })
})

test("after a power cut at any operation, the identity file has every acknowledged record", async () => {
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
