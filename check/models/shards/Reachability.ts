/** The predicates that a model must reach ("sometimes"), so that no property holds vacuously. */
import * as Table from "../../../src/kv/Table.ts"
import { awaited } from "../../../src/shards/Group.ts"
import { lockedBy } from "../../../src/shards/LegacyLocks.ts"
import type { LocalStep, Predicate } from "../../tools/explorer/Model.ts"
import { actionBetween, actions } from "../kv/KV.ts"
import { IsLost, promised } from "./Properties.ts"
import type { ShardedWorld } from "./ShardedKV.ts"

type Sometimes = Predicate<ShardedWorld, never, null>
type Step = LocalStep<ShardedWorld, never>

const step = (name: string, holds: (s: Step) => boolean): Sometimes => ({ name, reads: "step", holds })
const world = (name: string, holds: (w: ShardedWorld) => boolean): Sometimes => ({
  name,
  reads: "actors",
  holds: ([w]) => holds(w!)
})

const is = ({ label }: Step, action: string): boolean => label.startsWith(`${action}_`)

/** The number of the group whose step it is. */
const actor = ({ label }: Step): number => Number(label.split("_")[1])

const all: ReadonlyArray<Sometimes> = [
  // Each action of KV is taken somewhere: a mapping that always stands still would refine anything.
  ...actions.map((name) =>
    step(name, ({ after, before }) => actionBetween(promised(before), promised(after)) === name)
  ),
  step(
    "PieceArrives",
    (s) =>
      is(s, "InstallAction")
      && s.after.groups[actor(s) - 1]!.arriving.size > s.before.groups[actor(s) - 1]!.arriving.size
  ),
  step(
    "ShardArrives",
    (s) =>
      is(s, "InstallAction") && s.after.groups[actor(s) - 1]!.shards.size > s.before.groups[actor(s) - 1]!.shards.size
  ),
  // A command that was asked for before its shard moved takes effect after it.
  step("EffectAfterMove", (s) =>
    is(s, "ServeAction") && s.before.groups[actor(s) - 1]!.config.num > 1
    && actionBetween(promised(s.before), promised(s.after)) === "TakeEffect"),
  step(
    "MovesLocked",
    (s) =>
      is(s, "InstallAction")
      && Table.entries(s.after.groups[actor(s) - 1]!.shards).some(([shard, { kv }]) =>
        Table.get(s.before.groups[actor(s) - 1]!.shards, shard) === undefined
        && Table.keys(kv.data).some((name) => lockedBy(name) !== undefined)
      )
  ),
  step(
    "ServesWhileWaiting",
    (s) => is(s, "ServeAction") && awaited(s.before.groups[actor(s) - 1]!, actor(s)).length > 0
  ),
  step("ServesWhileHandingOn", (s) => is(s, "ServeAction") && s.before.groups[actor(s) - 1]!.leaving.length > 0),
  step("ExpiredAfterMove", (s) =>
    is(s, "ServeAction") && s.before.groups[actor(s) - 1]!.config.num > 1
    && s.after.messages.some((m) =>
      m.type === "Reply" && m.reply.status === "SESSION_EXPIRED" && !s.before.messages.includes(m)
    )),
  step("SessionBeginsAfterMove", (s) => is(s, "BeginAction") && s.before.groups[actor(s) - 1]!.config.num > 1),
  world("BothWays", ({ groups }) => groups.filter(({ leaving }) => leaving.length > 0).length > 1),
  // The source hasn't heard yet that the shard had arrived, and has it again.
  world(
    "BackBeforeForgotten",
    ({ groups }) => groups.some(({ leaving, shards }) => leaving.some((l) => Table.get(shards, l.shard) !== undefined))
  ),
  world("FarBehind", ({ groups }) => groups.some((a) => groups.some((b) => a.config.num > b.config.num + 1))),
  world("NobodyServes", ({ configs }) => configs.some(({ groups }) => groups.length === 0)),
  world("ChunkTooEarly", (w) => w.messages.some((m) => m.type === "ChunkReply" && m.reply.status === "NOT_YET")),
  world(
    "ExpectsLaterCopy",
    (w) => w.messages.some((m) => m.type === "ChunkReply" && m.reply.status === "EXPECTS" && m.reply.copy > m.copy)
  ),
  world("LogIsLost", IsLost),
  // A log that has skipped its predecessor's tenure serves a shard in its own.
  step("SuccessorServes", (s) => is(s, "ServeAction") && s.before.logs[actor(s) - 1]!.since > 0),
  step("SkipDropsPieces", (s) => is(s, "SkipAction") && s.before.groups[actor(s) - 1]!.arriving.size > 0),
  world(
    "Settled",
    ({ groups }) =>
      groups.every((g, n) =>
        g.config.num === groups[0]!.config.num && g.config.num > 1 && g.leaving.length === 0
        && awaited(g, n + 1).length === 0
      )
  )
]

/** The reachability predicates, by name. */
export const sometimes: ReadonlyMap<string, Sometimes> = new Map(all.map((predicate) => [predicate.name, predicate]))
