// Goal: the saved runs of the findings stay readable and documented. Replaying them would need the libraries.
import { globSync, readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { expect, test } from "vitest"
import { parseSavedRun } from "../../../entries/drive.ts"

const root = fileURLToPath(new URL("../../../", import.meta.url))
const read = (path: string): string => readFileSync(root + path, "utf8")

test("every saved run of a finding parses, and the page of findings links to it", () => {
  const paths = globSync("examples/adapters/{findings/*,hashicorp,raft-rs}/*.json", { cwd: root })
  expect(paths.length).toBeGreaterThan(0)
  for (const path of paths) {
    expect(parseSavedRun(read(path), path).actions.length).toBeGreaterThan(0)
    expect(read("docs/check/findings.md")).toContain(`(../../${path})`)
  }
})
