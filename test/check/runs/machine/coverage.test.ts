import { expect, it } from "vitest"
import { shortfall } from "../../../../check/runs/machine/coverage.ts"

const enough = {
  runs: 2,
  emptyRuns: 0,
  changes: 1,
  snapshotsInstalled: 1,
  commandsInBothVersions: 1,
  commandsInNewVersion: 1
}

it.each([
  [{}, undefined],
  [{ runs: 1 }, "the simulation was stopped after 1 of 2 runs"],
  [{ emptyRuns: 1 }, "no command was committed in 1 of 2 runs"],
  [{ changes: 0 }, "no command changed the state in 2 runs"],
  [{ snapshotsInstalled: 0 }, "no server installed a snapshot in 2 runs"],
  [{ commandsInBothVersions: 0 }, "no command met both versions in 2 runs"],
  [{ commandsInNewVersion: 0 }, "no command came after the upgrade in 2 runs"]
])("runs with the counts %o have this gap in coverage: %s", (counts, reason) => {
  const met: Record<string, number> = { ...enough, ...counts }
  expect(shortfall((what) => met[what]!, 2, true)?.split(". ")[0]).toBe(reason)
})
