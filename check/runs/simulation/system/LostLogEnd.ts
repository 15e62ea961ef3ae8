/**
 * A stopped server's log loses its end, which has acknowledged writes that only the other servers of its majority share.
 * The server then starts together with the minority that lacks those writes. The history shows whether they are lost.
 * After a crash the disk has not recorded its end, so only a leader that keeps running can notice the loss.
 */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { shardOf } from "../../../../src/shards/shardOf.ts"
import type { ForgetfulDisk } from "../disk/ForgetfulDisk.ts"
import { insist } from "./FinalAudit.ts"
import type { Outcome } from "./History.ts"
import { replaceServer } from "./Operator.ts"
import { folderOfLog } from "./SimulatedFiles.ts"
import type { Stage } from "./Stage.ts"

/** Long enough for an election among servers that should not have a quorum. */
const withoutOthersMs = 1000

const isAtQuota = (outcome: Outcome): boolean => outcome.type === "refused" && outcome.reason.includes("maxStateBytes")

/** The log's files get their earlier content, and the file `identity` stays as it is. */
const rollBack = (disk: ForgetfulDisk, earlier: ForgetfulDisk, log: string): void => {
  const isOfLog = (name: string): boolean => name.startsWith(`${folderOfLog(log)}/`) && !name.includes("/identity")
  for (const name of disk.files.filter(isOfLog)) disk.lose(name)
  for (const name of earlier.files.filter(isOfLog)) disk.put(name, earlier.get(name))
}

const loseOnce = Effect.fnUntraced(function*(stage: Stage, crashes: boolean) {
  const { clients, workload, world } = stage
  const log = world.logOf(1)
  const members = world.chance.shuffled(world.logs.get(log)!)
  const leader = crashes ? world.leaderOf(log) : undefined
  // A leader that must keep running comes last, where it is neither the victim nor in the minority.
  const [victim, ...others] = members.toSorted((a, b) => Number(a === leader) - Number(b === leader)) as [
    ServerId,
    ...Array<ServerId>
  ]
  if (others.length < 2) return
  const minority = others.splice(0, others.length >> 1)
  const stop = (ids: ReadonlyArray<ServerId>): Effect.Effect<void> =>
    Effect.forEach(ids, (id) => world.stop(id), { discard: true })
  const key = workload.newFamily("mixed", world.shards).keys.find((one) => shardOf(one, world.shards) === 1)!
  /** Whether the command is done. A group at its quota refuses a write, and then has none to lose. */
  const perform = (...words: ReadonlyArray<string>): Effect.Effect<boolean> =>
    insist(stage, words.join(" "), (client) => client.perform({ commands: [words] }), [victim, ...others], isAtQuota)
      .pipe(Effect.map((outcome) => outcome?.type === "done"))
  yield* perform("SET", key, workload.value(key))
  const earlier = world.copyOfDisk(victim)
  yield* stop(minority)
  const isWritten = yield* perform("SET", key, workload.value(key))
  if (!isWritten || (crashes && world.leaderOf(log) === victim)) {
    for (const id of minority) world.start(id)
    return
  }
  if (crashes) world.crash(victim, "kill")
  else {
    yield* stop([victim])
    for (const id of others) world.crash(id, "kill")
  }
  world.tell(victim, `loses the end of its log ${log}`)
  rollBack(world.storedAt(victim), earlier, log)
  world.start(victim)
  if (crashes) yield* Effect.sleep(withoutOthersMs)
  for (const id of minority) world.start(id)
  yield* Effect.sleep(withoutOthersMs)
  yield* clients.withRedis((client) => client.perform({ commands: [["GET", key]] }), minority)
  for (const id of others) world.start(id)
  yield* replaceServer(world, log, victim)
  yield* perform("GET", key)
  world.happens("logEndsLost")
})

export const loseLogEnd = (stage: Stage): Effect.Effect<void> =>
  Effect.andThen(loseOnce(stage, true), loseOnce(stage, false))
