// Goal: the example unit restarts a server that failed, and never one that was removed. Method: compare the unit's
// settings with the exit codes.
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { exitCodes } from "../../cli/common/exitCodes.ts"

const unit = readFileSync(new URL("../../examples/systemd/lockstep.service", import.meta.url), "utf8")
const service = unit.split(/^(?=\[)/m).find((section) => section.startsWith("[Service]"))!
const setting = (name: string): ReadonlyArray<string> =>
  Array.from(service.matchAll(new RegExp(`^${name}=(.*)$`, "gm")), ([, value]) => value!)

test("the example unit restarts a failed server, but not a removed one", () => {
  expect(setting("Restart")).toEqual(["on-failure"])
  expect(setting("RestartPreventExitStatus")).toEqual([String(exitCodes.removed)])
})
