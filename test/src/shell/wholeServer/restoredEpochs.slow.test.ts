// Goal: no session id or fencing token repeats after a restore. Method: processes; one backup is restored twice, with
// `restore --id` for each server, while a library client lives on.
import { rmSync } from "node:fs"
import { expect, onTestFinished, test } from "vitest"
import { SessionExpired } from "../../../../entries/client.ts"
import { epochAt } from "../../../../src/kv/Epochs.ts"
import { tokenFor } from "../../../../src/kv/Locks.ts"
import { administer, backupFileOf, integerReply, restoreEach } from "./restoreSteps.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

test.each([
  { name: "without shards", fields: {} },
  { name: "with shards", fields: { shards: 1, groups: { 1: ["s1", "s2"], 2: ["s3"] }, controller: ["s1"] } }
])("ids and tokens grow through two restores of one backup and a rebuild, $name", async ({ fields }) => {
  const isSharded = "shards" in fields
  const cluster = await ServedCluster.make(fields)
  onTestFinished(() => cluster.remove())
  const began = Date.now()
  cluster.start()
  if (isSharded) await administer(cluster, "join", "1")
  const survivor = cluster.client()
  onTestFinished(() => survivor.close())
  const issued = { session: [] as Array<number>, library: [] as Array<number>, command: [] as Array<number> }
  const issue = async (): Promise<void> => {
    const lock = await survivor.lock("library", { patience: 900_000, lease: 900_000 })
    issued.library.push(lock.token)
    await lock.release()
    issued.session.push(await integerReply(cluster, `LOCKSTEP.OPEN 900000${isSharded ? " 1" : ""}`))
    // A restore brings back the holder from the time of the backup.
    await integerReply(cluster, "DEL command")
    issued.command.push(await integerReply(cluster, "LOCKSTEP.LOCK command 900000"))
  }
  await issue()
  expect(Math.min(...issued.library, ...issued.command)).toBeGreaterThan(Number(tokenFor(epochAt(began))))
  const file = backupFileOf(cluster)
  await administer(cluster, "backup", file)

  // This client's session is not in the backup.
  const late = cluster.client()
  onTestFinished(() => late.close())
  await late.put("late", "lost with the restore")
  await issue()

  await restoreEach(cluster, file)
  for (const n of [1, 2, 3]) {
    const fresh = cluster.client()
    for (let seq = 0; seq < 8; seq++) await fresh.put("fresh", `${n}`)
    await fresh.close()
  }
  for (let n = 0; n < 8; n++) {
    const isAcknowledged = await late.put("late", `${n}`).then(() => true, (error: unknown) => {
      expect(error).toBeInstanceOf(SessionExpired)
      expect(n).toBe(0)
      return false
    })
    if (isAcknowledged) expect(await late.get("late")).toBe(`${n}`)
  }
  await issue()

  await restoreEach(cluster, file)
  // The lock's first token after the restore is computed in another group, which the epoch has to reach.
  if (isSharded) {
    await administer(cluster, "join", "2")
    await administer(cluster, "leave", "1")
  }
  await issue()
  expect(await integerReply(cluster, "DBSIZE")).toBe(1)

  const updates = survivor.watch("command")
  await updates.next()
  await cluster.killAll()
  for (const id of cluster.ids) rmSync(cluster.folderOf(id), { recursive: true })
  cluster.start()
  if (isSharded) await administer(cluster, "join", "1")
  expect((await updates.next()).value).toMatchObject({ restored: true, changes: [{ value: null }] })
  // A client that has had to retry cannot know what the old cluster did with its first command.
  await survivor.delete("late").catch((error: unknown) => expect(error).toBeInstanceOf(SessionExpired))
  await issue()
  for (const [kind, numbers] of Object.entries(issued)) {
    expect(numbers, kind).toEqual([...new Set(numbers)].toSorted((a, b) => a - b))
  }
  expect(await integerReply(cluster, "DBSIZE")).toBe(1)
})
