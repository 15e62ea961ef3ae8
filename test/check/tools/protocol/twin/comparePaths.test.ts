// Goal: the comparison of paths finds a dependence on the path with few calls, and a finding says if a limit ended it.
import { expect, test } from "vitest"
import { explore } from "../../../../../check/tools/protocol/explore/index.ts"
import { Watch } from "../../../../../check/tools/protocol/finding/index.ts"
import type { Finding } from "../../../../../check/tools/protocol/finding/index.ts"
import { audited } from "../../../../../check/tools/protocol/twin/comparePaths.ts"
import { Twin } from "../../../../../check/tools/protocol/twin/index.ts"

test.each<[Partial<Finding>, string, string]>([
  [{ verdict: "holds" }, "undecided", "the search was complete, but a limit ended its audit"],
  [{ verdict: "violated", behaviour: [] }, "violated", "a limit ended the audit of purity"]
])("a signal during the audit of %o", async (found, verdict, note) => {
  const twin = new Twin({ init: [{ n: 0 }], actions: { Set: () => ({ n: 1 }) } }, "standard")
  twin.guarded(() => twin.expand(twin.init[0]!))
  const watch = Object.assign(new Watch({ signal: AbortSignal.abort() }), { isDue: () => true })
  const finding = await audited(twin, { verdict: "holds", title: "", counts: {}, ...found }, watch, () => true)
  expect(finding).toMatchObject({ verdict, notes: [note] })
})

test("the comparison of paths takes the steps and the results of a state from the same call", async () => {
  const calls = Array<number>(201).fill(0)
  const Up = (s) => (calls[s.n]!++, s.n < 200 && { n: s.n + 1 })
  const finding = await explore({ init: [{ n: 0 }], actions: { Up }, always: { Small: (s) => s.n <= 200 } })
  expect(finding).toMatchObject({ verdict: "holds" })
  // A state outside the sample gets a call from the search, from the comparison, and from the check of sizes.
  expect(Math.min(...calls)).toBe(3)
})

/** Two paths reach `n === 1`, with the same Set in two orders. The search expands only the first. */
const audit = (more: object, add: (twin: Twin<any>) => unknown = () => {}): Promise<Finding> => {
  const arrive = (order: string) => (s) => s.n === 0 && { n: 1, seen: new Set(order) }
  const actions = { Forward: arrive("ab"), Backward: arrive("ba"), ...more }
  const twin = new Twin<any>({ init: [{ n: 0, seen: new Set() }], actions }, "standard")
  add(twin)
  return audited(twin, { verdict: "holds", title: "", counts: {} }, new Watch({}), () => true)
}
const isBackward = (s): boolean => [...s.seen][0] === "b"
const fail = (): never => {
  throw new Error("no such step")
}
const report = (title: string): string =>
  `${title} has different results in equal states, for example after Init, Backward:`

test.each<[string, (s: any) => unknown]>([
  ["has another successor", (s) => s.n === 1 && { n: isBackward(s) ? 2 : 3 }],
  ["is enabled", (s) => s.n === 1 && isBackward(s) && { n: 2 }],
  ["is disabled", (s) => s.n === 1 && !isBackward(s) && { n: 2 }],
  ["throws", (s) => isBackward(s) && fail()]
])("an action that %s only on the second path is named with that path", async (_, Pick) => {
  await expect(audit({ Pick })).rejects.toThrow(report("action Pick"))
})

test("an action that throws on both paths hides no difference in a later action", async () => {
  const actions = { Fail: (s) => s.n === 1 && fail(), Pick: (s) => isBackward(s) && { n: 2 } }
  await expect(audit(actions)).rejects.toThrow(report("action Pick"))
})

test.each(["state", "step"] as const)("a predicate of a %s that differs on the second path is named", async (kind) => {
  const finding = audit({ Go: (s) => s.n === 1 && { n: 2 } }, (twin) => twin.predicate("Late", isBackward, kind))
  await expect(finding).rejects.toThrow(report("Late"))
})

test("an action that changes its state only on the second path is refused", async () => {
  const Clear = (s) => isBackward(s) && s.seen.delete("a") && { n: 2 }
  await expect(audit({ Clear })).rejects.toThrow("changed in place")
})

test("functions that ignore the order pass", async () => {
  expect(await audit({ Count: (s) => s.n === 1 && { n: s.seen.size } })).toMatchObject({ verdict: "holds" })
})
