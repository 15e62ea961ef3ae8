// Goal: a lock that is held during an upgrade keeps its token, and excludes others until it is released. New tokens
// exceed the stored ones, and former holders are refused. Method: servers of releases that kept further keys for each
// lock are stopped, and started as this version.
import { expect, onTestFinished, test } from "vitest"
import { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { prepared } from "../../../support/prepared.ts"
import { main } from "../../../support/Program.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { hasRelease, lastReleaseFile } from "./OlderRelease.ts"
import { integerReply } from "./restoreSteps.ts"
import { joinGroups, layout, redisAt } from "./sharded.ts"

const releases = { "0.9.3": "6d6ce88d", "0.11.0": "db3958db" }

const cases = Object.keys(releases).flatMap((version) => ["without", "with"].map((shards) => [version, shards]))

test.skipIf(!Object.values(releases).every(hasRelease)).each(cases)(
  "the locks of %s keep their guarantees after the upgrade, %s shards (needs the git history)",
  async (version, shards) => {
    const cluster = await ServedCluster.make(shards === "with" ? layout : { commandTimeout: layout.commandTimeout })
    onTestFinished(() => cluster.remove())
    const serve = async (program) => {
      for (const [n, id] of cluster.ids.entries()) {
        const data = prepared(cluster.folderOf(id))
        const command = [process.execPath, program, "serve", "--cluster", `${data}.json`, "--id", id, "--data", data]
        cluster.processes[n] = new ServerProcess(id, command, `${data}.log`)
      }
      cluster.start()
      const ask = await redisAt(cluster, "s1")
      return async (command) => (await ask(command.split(" "))).trim()
    }
    /** The exit code of a fenced write. */
    const put = (name, token) => {
      const args = ["put", name + "-page", `${token}`, "--lock", name, "--token", `${token}`, "--timeout", "600"]
      return spawnSync(process.execPath, [main(), ...args, "--cluster", `${cluster.folderOf("s1")}.json`]).status
    }

    let ask = await serve(lastReleaseFile(releases[version], "joined/main.js"))
    if (shards === "with") await joinGroups(cluster)
    const lock = (name, option = "") => integerReply(cluster, `LOCKSTEP.LOCK ${name} anna 3600000 ${option}`)
    const held = { "order:1": await lock("order:1"), "{order:2}": await lock("{order:2}", "EPHEMERAL") }
    await ask(`SET ahead:token ${held["order:1"] + 1e9}`)
    const released = { done: await lock("done"), ahead: await lock("ahead") }
    expect(released.ahead).toBeGreaterThan(held["order:1"] + 1e9)
    for (const [name, token] of Object.entries(released)) expect(await ask(`DELEX ${name} IFEQ ${token}`)).toBe(":1")
    await Promise.all(cluster.processes.map((server) => server.end()))

    ask = await serve(main())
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
