// Goal: a lock that is held during an upgrade excludes others until it is released, and its tokens go on growing.
// Method: servers of 0.9.3, which kept the owner in NAME:owner, are stopped and started as this version.
import { expect, onTestFinished, test } from "vitest"
import { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { main } from "../../../support/Program.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { hasRelease, incompatibleRelease, lastReleaseFile } from "./OlderRelease.ts"
import { joinGroups, layout, redisAt, valuesIn } from "./sharded.ts"

const locks = [["order:42"], ["{order:43}"], ["order:44", "EPHEMERAL"]]

test.skipIf(!hasRelease(incompatibleRelease)).each([["without", false], ["with", true]])(
  "a lock of 0.9.3 excludes others after the upgrade, %s shards (needs the git history)",
  async (_, isSharded) => {
    const cluster = await ServedCluster.make(isSharded ? layout : { commandTimeout: layout.commandTimeout })
    onTestFinished(() => cluster.remove())
    const serve = (program) => {
      for (const [n, id] of cluster.ids.entries()) {
        const data = cluster.folderOf(id)
        const command = [process.execPath, program, "serve", "--cluster", `${data}.json`, "--id", id, "--data", data]
        cluster.processes[n] = new ServerProcess(id, command, `${data}.log`)
      }
      cluster.start()
      return redisAt(cluster, "s1")
    }
    let ask = await serve(lastReleaseFile(incompatibleRelease, "joined/main.js"))
    if (isSharded) await joinGroups(cluster)
    const lock = ([name, ...option], owner) => ask(["LOCKSTEP.LOCK", name, owner, "3600000", ...option])
    const tokenIn = (reply) => Number(/^:(\d+)/.exec(reply)[1])
    const tokens = []
    for (const each of locks) tokens.push(tokenIn(await lock(each, "anna")))
    await Promise.all(cluster.processes.map((server) => server.end()))

    ask = await serve(main())
    for (const [n, each] of locks.entries()) {
      const [name] = each
      expect(valuesIn(await ask(["GET", `${name}:owner`]))).toEqual([`${tokens[n]} anna`])
      expect([await lock(each, "bob"), await lock(each, "anna")]).toEqual(["$-1\r\n", "$-1\r\n"])
      expect(await ask(["DELEX", name, "IFEQ", `${tokens[n]}`])).toBe(":1\r\n")
      await ask(["SET", `${name}:owner`, "ada"])
      const next = tokenIn(await lock(each, "bob"))
      expect(next).toBeGreaterThan(tokens[n])
      expect(tokenIn(await lock(each, "bob"))).toBe(next)
      expect(valuesIn(await ask(["GET", `${name}:owner`]))).toEqual(["ada"])
    }
  }
)
