// Goal: a lock that is held during an upgrade keeps its token, and excludes others until it is released. New tokens
// exceed the stored ones, and former holders are refused. Method: real processes, on the samples in `upgradedLocks`,
// which must never be regenerated. Their releases kept further keys for each lock. `tokens.json` lists the locks:
// `{order:2}` is ephemeral, and the key `ahead:token` was set far beyond the counter before `ahead` was acquired.
import { readFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { main } from "../../../support/Program.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { layout, redisAt } from "./sharded.ts"
import { unpack } from "./unpack.ts"

const cases = ["0.9.3", "0.11.0"].flatMap((version) => ["without", "with"].map((shards) => [version, shards]))

test.each(cases)(
  "the locks of %s keep their guarantees after the upgrade, %s shards",
  async (version, shards) => {
    const cluster = await ServedCluster.make(shards === "with" ? layout : { commandTimeout: layout.commandTimeout })
    onTestFinished(() => cluster.remove())
    const directory = dirname(cluster.folderOf("s1"))
    unpack(join(import.meta.dirname, "upgradedLocks", `${version}-${shards}-shards.tgz`), directory)
    const { held, released } = JSON.parse(readFileSync(join(directory, "tokens.json"), "utf8"))
    cluster.start()
    const redis = await redisAt(cluster, "s1")
    const ask = async (command) => (await redis(command.split(" "))).trim()
    /** The exit code of a fenced write. */
    const put = (name, token) => {
      const args = ["put", name + "-page", `${token}`, "--lock", name, "--token", `${token}`, "--timeout", "600"]
      return spawnSync(process.execPath, [main(), ...args, "--cluster", `${cluster.folderOf("s1")}.json`]).status
    }

    const client = cluster.client()
    onTestFinished(() => client.close())
    for (const [name, token] of Object.entries(held)) {
      await expect(client.lock(name, { patience: 0 })).rejects.toThrow(`another client holds the lock ${name}`)
      expect(await ask(`LOCKSTEP.LOCK ${name} anna 3600000`)).toMatch(/^-ERR wrong number of arguments/)
      expect([put(name, token), await client.get(`${name}-page`)]).toEqual([0, `${token}`])
      expect(await ask(`SET ${name} ${token} IFEQ ${token} PX 3600000`)).toBe("+OK")
      expect(await ask(`DELEX ${name} IFEQ ${token}`)).toBe(":1")
    }
    // `done:token` still has this token, which made it valid before the upgrade.
    expect([put("done", released.done), await client.get("done-page")]).toEqual([1, null])
    expect(await client.delete("ahead:token")).toBe(true)
    for (const [name, token] of Object.entries({ ...held, ...released })) {
      const next = await client.lock(name, { lease: 900_000 })
      expect(next.token).toBeGreaterThan(released.ahead)
      await next.put(`${name}-page`, "new")
      expect([put(name, token), await client.get(`${name}-page`)]).toEqual([1, "new"])
    }
  }
)
