// Goal: a cluster keeps all the data that an older version stored. Method: three servers open that version's
// directories twice (format 4; s1 was killed, the others shut down cleanly).
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

test.each(["file", "sqlite"])(
  "data directories of format 4 open with all their data, with storage %s",
  async (storage) => {
    const cluster = await ServedCluster.make({ cluster: "compat", storage, maxRaftStateBytes: 20_000 })
    onTestFinished(() => cluster.remove())
    const packed = join(import.meta.dirname, "../storage/format-4", `cluster-${storage}.tgz`)
    expect(spawnSync("tar", ["xzf", packed, "-C", join(cluster.folderOf("s1"), ".."), ...cluster.ids]).status).toBe(0)

    const client = cluster.client()
    onTestFinished(() => client.close())
    for (const more of ["", "400,"]) {
      cluster.start()
      const keys = Array.from({ length: 50 }, (_, n) => `k${n}`)
      const values = await Promise.all(keys.map((key) => client.get(key)))
      expect(keys.filter((_, n) => values[n] === null)).toEqual(["k3"])
      expect([values[1], await client.get("empty")]).toEqual(["v351-é中", ""])
      expect(await client.get("log")).toMatch(new RegExp(`385,392,399,${more}$`))
      if (more === "") await client.append("log", "400,")
      await cluster.killAll()
    }
  }
)
