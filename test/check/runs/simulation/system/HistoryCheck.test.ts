// Goal: the judge accepts what a correct cluster may reply, and names the property that a wrong reply violates.
import { describe, expect, it } from "vitest"
import type { Json, Operation } from "../../../../../entries/linearizability.ts"
import { ExpiryDelays } from "../../../../../check/runs/simulation/system/ExpiryDelays.ts"
import type { Grant } from "../../../../../check/runs/simulation/system/History.ts"
import { judgeHistory, judgeLocks } from "../../../../../check/runs/simulation/system/HistoryCheck.ts"
import { aborted, disrupted, never, watchName } from "../../../../../check/runs/simulation/system/Model.ts"

const drift = 0.05

/** A request of 10 ms; commands are separated by semicolons. Without an output, its outcome is unknown. */
const at = (from: number, text: string, output?: Json, watch?: string): Operation => {
  const commands = text.split("; ").map((command) => command.split(" "))
  const to = output === undefined ? never : from + 10
  return {
    client: from,
    op: commands[0]![0]!,
    key: "k0",
    value: { commands, from, to, ...watch === undefined ? {} : { watch } },
    call: 1000 * from,
    return: output === undefined ? null : 1000 * to,
    output: output ?? null
  }
}

const verdict = (history: ReadonlyArray<Operation>, delays = new ExpiryDelays(drift, () => 1)): string | undefined =>
  judgeHistory(history, { drift, deadline: delays.deadline })?.property

describe("A key with a TTL", () => {
  const set = at(0, "SET k0a v PX 1000", ["OK"])

  it.each([
    [undefined, [at(900, "GET k0a", ["v"]), at(1000, "GET k0a", [null])]],
    [undefined, [at(500, "PTTL k0a", [480]), at(1400, "GET k0a", ["v"])]],
    ["NeverEarly", [at(900, "GET k0a", [null])]],
    ["NeverEarly", [at(500, "PTTL k0a", [400])]],
    ["NeverEarly", [at(900, "PEXPIRE k0a 1000", [1]), at(1200, "GET k0a", [null])]],
    ["NeverLate", [at(1500, "GET k0a", ["v"])]],
    ["NeverLate", [at(1200, "PTTL k0a", [900])]],
    ["NeverBack", [at(1000, "GET k0a", [null]), at(1100, "GET k0a", ["v"])]],
    ["Linearizability", [at(100, "GET k0a", ["w"])]]
  ])("gets the verdict %s (%#)", (property, later) => {
    expect(verdict([set, ...later])).toBe(property)
  })

  it("may be late by as long as its own shard was frozen", () => {
    const delays = new ExpiryDelays(drift, () => 1)
    delays.ofShard(1, 500, 1500)
    delays.ofShard(2, 0, 9000)
    expect(verdict([set, at(2400, "GET k0a", ["v"])], delays)).toBeUndefined()
    expect(verdict([set, at(2500, "GET k0a", ["v"])], delays)).toBe("NeverLate")
  })
})

describe("Many writes with unknown outcomes, whose orders exceed the search's memory,", () => {
  const appends = Array.from({ length: 14 }, (_, n) => at(n, `APPEND k0b v${n}`))
  const reading = (value: string) => {
    const history = [
      ...appends,
      at(20, "SET k0a v20", ["OK"]),
      at(21, "SET k0a v21", ["OK"]),
      at(50, "GET k0a", [value])
    ]
    return judgeHistory(history, { drift, deadline: new ExpiryDelays(drift, () => 1).deadline }, 2 ** 20)?.property
  }

  it("are left out if nobody has read them, which decides a correct history", () => {
    expect([reading("v20"), reading("v21")]).toEqual([undefined, undefined])
  })

  it("do not let a wrong reply pass", () => {
    expect(reading("v22")).toBe("LinearizabilityUndecided")
  })
})

describe("A transaction", () => {
  it("with an unknown outcome takes effect as a whole or not at all", () => {
    const seeing = (values: Json) => verdict([at(0, "MSET k0a 1 k0b 2"), at(100, "MGET k0a k0b", [values])])
    expect([["1", "2"], [null, null], ["1", null]].map(seeing)).toEqual([undefined, undefined, "Linearizability"])
  })

  it("is aborted exactly if its watched key has changed", () => {
    const watch = watchName(["k0a"], 1)
    const ending = (between: string, output: Json) =>
      verdict([at(0, "WATCH k0a", "OK", watch), at(20, between, ["OK"]), at(40, "DEL k0c", output, watch)])
    expect([ending("SET k0a 1", aborted), ending("SET k0b 1", [0])]).toEqual([undefined, undefined])
    expect([ending("SET k0a 1", [0]), ending("SET k0b 1", aborted)]).toEqual(["Linearizability", "Linearizability"])
    expect(ending("SET k0b 1", disrupted)).toBeUndefined()
  })

  it("is aborted by a key that is set and deleted, and not by the deletion of an absent key", () => {
    const watch = watchName(["k0a"], 1)
    const ending = (between: ReadonlyArray<ReturnType<typeof at>>, output: Json) =>
      verdict([at(0, "WATCH k0a", "OK", watch), ...between, at(60, "DEL k0c", output, watch)])
    const [changesBack, refused] = [[at(20, "SET k0a 1", ["OK"]), at(40, "DEL k0a", [1])], [at(20, "DEL k0a", [0])]]
    expect([ending(changesBack, aborted), ending(refused, [0])]).toEqual([undefined, undefined])
    expect([ending(changesBack, [0]), ending(refused, aborted)]).toEqual(["Linearizability", "Linearizability"])
  })
})

describe("A restored backup", () => {
  const restored = (backup: string, values: Json) =>
    verdict([
      at(0, "MSET k0a 1 k0b 1", ["OK"]),
      at(100, backup, backup.split("; ").map(() => "OK")),
      at(105, "MSET k0a 2 k0b 2", ["OK"]),
      at(200, "MSET k0a 3 k0b 3", ["OK"]),
      at(300, "RESTORE b k0a k0b", ["OK"]),
      at(400, "MGET k0a k0b", [values])
    ])

  it("has each write that was acknowledged before it, and none that began after it", () => {
    expect([["1", "1"], ["2", "2"], [null, null], ["3", "3"]].map((values) => restored("BACKUP b k0a k0b", values)))
      .toEqual([undefined, undefined, "Linearizability", "Linearizability"])
  })

  it("has no torn transaction among keys that are read together", () => {
    expect(restored("BACKUP b k0a k0b", ["1", "2"])).toBe("Linearizability")
    expect(restored("BACKUP b k0a; BACKUP b k0b", ["1", "2"])).toBeUndefined()
  })
})

describe("Locks", () => {
  const grant = (token: number, askedAt: number, more: Partial<Grant> = {}): Grant => ({
    name: "lock",
    token,
    askedAt,
    grantedAt: askedAt + 10,
    ttlMs: 100,
    releasedAt: Infinity,
    ...more
  })

  it.each([
    [undefined, [grant(1, 0), grant(2, 100)], []],
    [undefined, [grant(1, 0, { releasedAt: 20 }), grant(2, 30)], []],
    [undefined, [grant(1, 0), grant(900, 50)], [30]],
    ["NeverEarly", [grant(1, 0), grant(2, 50)], []],
    ["NeverEarly", [grant(1, 0, { renewedAt: 80, usedUntil: 90 }), grant(2, 120)], []],
    [undefined, [grant(1, 0, { renewedAt: 300, usedUntil: 310 }), grant(2, 120)], [200]],
    ["NeverAgain", [grant(1, 0), grant(1, 500)], [200]],
    ["NeverAgain", [grant(2, 0), grant(1, 500)], []],
    ["Fencing", [grant(1, 0, { wroteAt: 300 }), grant(2, 200)], []]
  ])("get the verdict %s (%#)", (property, grants, restores) => {
    expect(judgeLocks(grants, restores, drift)?.property).toBe(property)
  })
})
