// Goal: a coarse clock hides no stale read of calls that follow each other, and fails no correct store. Method: small
// histories at each entry of the checker, and random ones beside a brute force that knows each client's order.
import * as fc from "fast-check"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { decideLinearizability } from "../../../../../check/tools/linearizability/check/check.ts"
import { tieDoubt } from "../../../../../check/tools/linearizability/check/ties.ts"
import {
  assertLinearizable,
  checkBoundedStaleness,
  checkLinearizable,
  History,
  kv,
  sequential,
  Undecided,
  verifyFiles
} from "../../../../../entries/linearizability.ts"
import { long } from "../../../../support/long.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const put = (client, value, call, end) => ({ client, op: "put", key: "k", value, output: null, call, return: end })
const get = (client, output, call, end) => ({ client, op: "get", key: "k", value: null, output, call, return: end })

const histories = {
  "a script of two clients": (seen) => [put(1, "a", 0, 3), get(2, "a", 4, 6), put(1, "b", 6, 9), get(2, seen, 9, 11)],
  "a script within one tick": (seen) => [put(1, "a", 5, 5), put(1, "b", 5, 5), get(2, seen, 5, 5)],
  "a client beside another": (seen) => [put(1, "a", 0, 1), get(2, "a", 2, 20), put(1, "b", 4, 9), get(1, seen, 9, 11)],
  "the second of two clients with ties": (seen) => [
    put(1, "a", 0, 1),
    get(2, "a", 2, 9),
    get(2, "b", 9, 12),
    put(1, "b", 4, 9),
    get(1, seen, 9, 11)
  ]
}

const file = join(temporaryDirectory(), "history.jsonl")
const verify = async (history, options) => {
  writeFileSync(file, history.map((x) => JSON.stringify(x)).join("\n"))
  const { nothing, verdict } = (await verifyFiles([file], options)).histories[0]
  return { verdict, reason: nothing }
}
const mine = sequential(null, { put: (_, value) => [value, null], get: (value) => [value, value] })

const entries = {
  "checkLinearizable": (history) => checkLinearizable(history, kv),
  "checkLinearizable with a custom model": (history) => checkLinearizable(history, mine),
  "checkBoundedStaleness": (history) => checkBoundedStaleness(history, kv, 100),
  "verify": (history) => verify(history),
  "verify --stale-bound": (history) => verify(history, { staleBound: 100 })
}

describe.for(Object.entries(histories))("%s", ([, history]) => {
  test.for(Object.entries(entries))("is undecided in %s if a stale read passes by a tie", async ([, check]) => {
    expect(await check(history("a"))).toMatchObject({
      verdict: "unknown",
      reason: expect.stringContaining("finer clock")
    })
    expect((await check(history("b"))).verdict).toBe("ok")
  })

  test("fails the assertion with that read", () => {
    expect(() => assertLinearizable(history("a"), kv)).toThrow(Undecided)
    expect(() => assertLinearizable(history("b"), kv)).not.toThrow()
  })
})

test("a read that is stale by more than a tie is illegal", () => {
  expect(checkLinearizable([put(1, "a", 0, 3), put(1, "b", 4, 9), get(2, "a", 10, 11)], kv).verdict).toBe("illegal")
})

test("a read that is marked stale may precede its client's write", () => {
  const history = [put(1, "a", 0, 3), put(1, "b", 4, 9), { ...get(1, "a", 10, 11), stale: true }]
  expect(checkBoundedStaleness(history, kv, 1).verdict).toBe("ok")
})

test("a pass is undecided if no time is left to order its ties", () => {
  const history = History.of(histories["a script of two clients"]("a"))
  expect(tieDoubt(history, kv, decideLinearizability(history, kv), { timeoutMs: -1 })).toContain("ran out of time")
})

/** Each client makes its calls one after the other, with `[gap, delay of the effect, delay of the reply, is a put]`. */
const tenths = fc.nat(12)
const scripts = (maxLength) =>
  fc.array(fc.array(fc.tuple(tenths, tenths, tenths, fc.boolean()), { minLength: 1, maxLength }), {
    minLength: 2,
    maxLength: 3
  })

/** The history of a correct store on a coarse clock, in the order of the replies. */
const recorded = (clients) => {
  const calls = clients.flatMap((script, client) => {
    let now = client / 10
    return script.map(([gap, toEffect, toReply, isPut], n) => {
      const [call, at, end] = [now += gap, now += toEffect + 1, now += toReply + 1]
      const times = [Math.floor(call / 10), Math.floor(end / 10)]
      return { at, end, x: isPut ? put(client, `${client}.${n}`, ...times) : get(client, null, ...times) }
    })
  })
  let value = null
  for (const { x } of calls.toSorted((a, b) => a.at - b.at)) {
    if (x.op === "put") value = x.value
    else x.output = value
  }
  return calls.sort((a, b) => a.end - b.end).map(({ x }) => x)
}

const overlaps = (history) =>
  history.some((a) => history.some((b) => a.call < b.return && b.call < a.return && a !== b))

test("busy clients of a correct store pass, also with one number for all", async () => {
  await fc.assert(fc.property(scripts(30), (clients) => {
    const history = recorded(clients)
    fc.pre(overlaps(history))
    expect(checkLinearizable(history, kv).verdict).toBe("ok")
    expect(checkLinearizable(history.map((x) => ({ ...x, client: 0 })), kv).verdict).toBe("ok")
  }))
})

/** Whether some order keeps the clock and the order of `client`. */
const hasOrder = (left, client, value = null) =>
  left.length === 0
  || left.some((x, n) =>
    left.every((other, m) => other.return >= x.call && !(m < n && other.client === client && x.client === client))
    && (x.op === "put" || x.output === value)
    && hasOrder(left.toSpliced(n, 1), client, x.op === "put" ? x.value : value)
  )

test("with one wrong read, the verdict is that of a brute force", long, async () => {
  const verdicts = new Set()
  await fc.assert(
    fc.property(scripts(3), fc.nat(), fc.nat(), (clients, read, write) => {
      const history = recorded(clients)
      const [gets, puts] = ["get", "put"].map((name) => history.filter(({ op }) => op === name))
      fc.pre(overlaps(history) && gets.length > 0 && puts.length > 0)
      gets[read % gets.length].output = [null, ...puts.map(({ value }) => value)][write % (puts.length + 1)]
      const keepsEachClient = clients.every((_, client) => hasOrder(history, client))
      const expected = keepsEachClient ? "ok" : hasOrder(history) ? "unknown" : "illegal"
      verdicts.add(expected)
      expect(checkLinearizable(history, kv).verdict).toBe(expected)
    }),
    { numRuns: 1000 }
  )
  expect(verdicts.size).toBe(3)
})
