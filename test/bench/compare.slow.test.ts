// Goal: `bench-compare` measures the servers of the last release, whose protocol may differ from the checkout's.
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { hasRelease, lastRelease, lastReleaseFile, root } from "../src/shell/wholeServer/OlderRelease.ts"

test.skipIf(!hasRelease(lastRelease.commit)).for(["library", "locks", "migration"])(
  "the section %s has a ratio in each row (needs the git history)",
  (section) => {
    const args = ["--quick", "--only", section, "--other", lastReleaseFile(lastRelease.commit, ".")]
    const { status, stdout } = spawnSync(process.execPath, [join(root, "bench/compare/main.ts"), ...args], {
      encoding: "utf8"
    })
    const rows = stdout.split("\n").filter((line) => line.startsWith(`| ${section} |`))
    expect(rows.filter((row) => !/ \d+\.\d\d× /.test(row))).toEqual([])
    expect([status, rows.length > 0]).toEqual([0, true])
  }
)
