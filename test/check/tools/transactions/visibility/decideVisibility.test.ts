// Goal: the checker and brute force give each example its verdicts, and the checker names and explains its anomaly.
import { expect, test } from "vitest"
import { holds } from "../../../../../check/runs/histories/transactions/bruteForce.ts"
import { includes, isOfVisibility, levels } from "../../../../../check/tools/transactions/history/levels.ts"
import type { Level } from "../../../../../check/tools/transactions/history/levels.ts"
import { verifyTransactions } from "../../../../../check/tools/transactions/verifyTransactions.ts"
import { auditExplanation } from "../explain/auditExplanation.ts"
import { fromProcesses } from "../historyNotation.ts"
import { examples } from "./examples.ts"

/** The aliases are among them. */
const checked = levels.filter((level) => isOfVisibility(level) || level.endsWith("read-committed"))

test.each(examples)("$title", ({ anomaly, history: text, mayBeUnknown = false, violates }) => {
  const history = fromProcesses(text)
  const isKept = (level: Level): boolean => !violates.some((violated) => includes(level, violated))
  for (const level of checked) {
    expect(holds(level, history), `brute force at ${level}`).toBe(isKept(level))
    const { anomalies, verdict } = verifyTransactions(history, level)
    expect(isKept(level) ? ["ok", ...mayBeUnknown ? ["unknown"] : []] : ["illegal"], level).toContain(verdict)
    expect(anomalies.length === 0, level).toBe(isKept(level))
    for (const each of anomalies) expect(auditExplanation(history, each), `${each.name} at ${level}`).toBeUndefined()
    if (level === violates[0] && anomaly !== undefined) expect(anomalies.map(({ name }) => name)).toContain(anomaly)
  }
  if (mayBeUnknown || isKept("causal-cerone")) return
  const strongest = (["read-atomic", "monotonic-atomic-view", "read-committed"] as const).find(isKept)
  expect(verifyTransactions(history).strongest).toBe(strongest)
})

test.each<[string, Level, string]>([
  ["p0: w x 1, w y 1 | p1: r x nil, r y 1", "snapshot-isolation", "G-single"],
  ["p0: append x 1, append y 1 | p1: r y [1], r x []", "serializable", "G-single"],
  ["p0: w q 1 | p1: r q 1, w a 1 | p2: r a 1, r q nil", "strict-serializable", "G-single"],
  ["p0: w x 1 | p1: r x nil, r x 1", "snapshot-isolation", "internal"]
])("%s: %s keeps the name %s", (text, level, name) => {
  const names = verifyTransactions(fromProcesses(text), level).anomalies.map((anomaly) => anomaly.name)
  expect(names).toContain(name)
  expect(names.join(" ")).not.toMatch(/non-monotonic|fractured|causality/)
})
