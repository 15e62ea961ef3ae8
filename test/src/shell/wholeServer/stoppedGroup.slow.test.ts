// Goal: no shard is given to a group that does not run, unless that is forced. Method: processes, a group each.
import { expect, onTestFinished, test } from "vitest"
import { receiversOf } from "../../../../src/shell/shards/GroupProbe.ts"
import type { Outcome } from "../../../../src/shell/shards/ControllerRequests.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

test("the groups that must run are those that join or gain a shard", () => {
  const config = { num: 1, groups: [1, 2], holder: [1, 2] }
  expect(receiversOf(config, { type: "join", groups: [3] })).toEqual([3])
  expect(receiversOf(config, { type: "move", shard: 1, group: 2 })).toEqual([2])
  expect(receiversOf(config, { type: "leave", groups: [2] })).toEqual([1])
  expect(receiversOf(config, { type: "join", groups: [2] })).toEqual([])
})

test("a running group joins, and a stopped one only by force", async () => {
  const cluster = await ServedCluster.make({ shards: 4, groups: { 1: ["s1"], 2: ["s2", "s3"] } })
  onTestFinished(() => cluster.remove())
  cluster.processes[0]!.start()
  const ask = (path: string, wish?: object): Promise<Outcome | undefined> =>
    fetch(
      `http://${cluster.ports.s1!.http}${path}`,
      wish && {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify(wish)
      }
    ).then((reply) => reply.json() as Promise<Outcome>, () => undefined)
  const reaches = (num: number, wish: object) =>
    until(`configuration ${num}`, async () => {
      await ask("/wish", wish)
      const latest = await ask("/config")
      return latest?.type === "done" && latest.config.num === num
    })

  await reaches(1, { type: "join", groups: [1] })
  await until("a refusal", async () => {
    const outcome = await ask("/wish", { type: "join", groups: [2] })
    expect(outcome?.type).not.toBe("done")
    return outcome?.type === "notDone" && outcome.reason.startsWith("no leader of group 2 responds")
  })
  await reaches(2, { type: "join", groups: [2], force: true })
})
