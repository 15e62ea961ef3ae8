// Goal: a finding says so if a limit has ended its audit.
import { expect, test } from "vitest"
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
