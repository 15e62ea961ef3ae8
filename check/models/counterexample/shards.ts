/** Counterexamples in the models of shard migration. */
import { valueOf } from "../../../src/kv/Map.ts"
import * as Table from "../../../src/kv/Table.ts"
import { holderOf } from "../../../src/shards/Configs.ts"
import type { Config } from "../../../src/shards/Configs.ts"
import { awaited, Look } from "../../../src/shards/Group.ts"
import type { Group } from "../../../src/shards/Group.ts"
import { lockedBy } from "../../../src/shards/LegacyLocks.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { replyName, requestName } from "../scenarios/steps/shards.ts"
import { keyText, listed, numbered, operationText, valueText } from "../scenarios/steps/words.ts"
import { ContentOf, LogsOf, promised } from "../shards/Properties.ts"
import type { Mail, ShardedWorld } from "../shards/ShardedKV.ts"
import { changedKeys, contentChanges, contentsText, keysText, sessionText, valueChange } from "./contents.ts"
import { statesOf } from "./Explainer.ts"
import type { Explainer, Run, Sentences, Step } from "./Explainer.ts"
import { refinementFaults } from "./refinement.ts"
import type { Applied } from "./refinement.ts"

type World = ShardedWorld

const shardsOf = ({ groups }: World): ReadonlyArray<number> => groups[0]!.config.holder.map((_, n) => n + 1)

const groupName = (i: number | null | undefined): string => i === null || i === undefined ? "no group" : `g${i}`

/** `shard 1 to g1 and shard 2 to g2`. */
export const holdersText = ({ holder }: Config): string =>
  listed(holder.map((i, n) => `shard ${n + 1} to ${groupName(i)}`))

const configText = (config: Config): string => `Configuration ${config.num} assigns ${holdersText(config)}`

/** What a group has of each shard. */
const holdings = (group: Group, i: number): ReadonlyArray<string> => [
  ...Table.entries(group.shards).map(([s, { kv }]) => `g${i} holds shard ${s}, with ${contentsText(kv)}`),
  ...awaited(group, i).map((s) => `g${i} waits for shard ${s}`),
  ...Table.entries(group.arriving).map(([s, { content }]) =>
    `g${i} has an incomplete copy of shard ${s}, with ${contentsText(content.kv)}`
  ),
  ...group.leaving.map(({ content, dest, shard }) =>
    `g${i} has a frozen copy of shard ${shard} for g${dest}, with ${contentsText(content.kv)}`
  )
]

const sending = (m: Mail): string | false => {
  if (m.type === "Request" || m.type === "Seen" || m.type === "ChunkReply") return false
  if (m.type === "Reply") return `The ${replyName(m)} goes to ${m.dest}`
  if (m.type === "Arrived") return `The arrival of shard ${m.shard} in configuration ${m.num} is acknowledged`
  const { ends = Table.empty, sessions, values } = m.change
  const parts = [
    ...Table.entries(values).map(([key, value]) =>
      value === null ? `the deletion of ${keyText(key)}` : `${keyText(key)} = ${valueText(value)}`
    ),
    ...Table.entries<string, number | null>(ends).map(([key]) => `the TTL of ${keyText(key)}`),
    ...Table.entries(sessions).map(([id, session]) => sessionText(id, session))
  ]
  return `Chunk ${m.offset + 1} of shard ${m.shard}${m.done ? ", the last," : ""} goes to g${m.dest} `
    + `(configuration ${m.num}${m.copy > 1 ? `, leader ${m.copy}` : ""}), with ${
      listed(parts, "no key and no session")
    }`
}

const state = ({ clients, configs, groups, messages }: World): Sentences => [
  ...configs.map(configText),
  ...groups.flatMap((group, n) => [`g${n + 1} is in configuration ${group.config.num}`, ...holdings(group, n + 1)]),
  ...Object.entries(clients).flatMap(([c, all]) =>
    all.map(({ open, session, waiting }, n) =>
      open && `${c} has session ${session} with shard ${n + 1}`
        + (waiting.size === 0 ? "" : `, and waits for ${numbered("request", Table.keys(waiting))}`)
    )
  ),
  ...messages.map((m) => m.type === "Request" ? `The network still has ${requestName(m)} of ${m.source}` : sending(m))
]

const keeps = ({ leaving, shards }: Group, s: number): boolean =>
  Table.get(shards, s) !== undefined || leaving.some(({ shard }) => shard === s)

const groupChanges = (was: Group, is: Group, i: number, isRequest: boolean): Sentences => {
  if (isRequest) {
    return Table.entries(is.shards).flatMap(([s, { kv }]) => contentChanges(Table.get(was.shards, s)?.kv ?? kv, kv))
  }
  const old = holdings(was, i)
  return [
    ...holdings(is, i).filter((sentence) => !old.includes(sentence)),
    ...Table.keys(was.shards).map((s) => !keeps(is, s) && `g${i} no longer has shard ${s}`)
  ]
}

const effects = ({ action, after, before }: Step<World>): Sentences => {
  const old = new Set(before.messages.map(canonical))
  return [
    ...after.configs.slice(before.configs.length).map(configText),
    ...after.groups.flatMap((is, n) => groupChanges(before.groups[n]!, is, n + 1, ["Serve", "Begin"].includes(action))),
    ...after.messages.filter((m) => !old.has(canonical(m))).map(sending).toSorted()
  ]
}

const appliedIn = (run: Run<World>): Applied | undefined => {
  const m = run.alone?.messages[0]
  if (m?.type !== "Request" || m.request.type !== "command") return undefined
  const { operation, seq, session } = m.request
  const hasResult = ({ messages }: World): boolean =>
    messages.some((other) =>
      other.type === "Reply" && other.dest === m.source && other.shard === m.shard && other.reply.status === "OK"
      && other.reply.session === session && other.reply.seq === seq
    )
  const first = statesOf(run).slice(0, -1).findIndex(hasResult)
  const earlier = first > 0 ? `at g${run.steps[first - 1]!.of} in step ${first}` : "before the start"
  return {
    name: `Request ${seq} of client ${m.source} (${operationText(operation)})`,
    operation,
    twice: first < 0 ? undefined : `${earlier}, and again at g${run.of} in step ${run.steps.length}`
  }
}

const HasOnlyItsOwn = ({ after: { configs, groups } }: Run<World>): Sentences =>
  groups.flatMap((group, n) => {
    const [i, { arriving, config, leaving, shards }] = [n + 1, group]
    const assigned = (s: number, num = config.num): string =>
      `configuration ${num} assigns it to ${groupName(configs[num - 1]?.holder[s - 1])}`
    const isComing = (s: number): boolean =>
      awaited(group, i).includes(s) || configs.slice(config.num).some((next) => holderOf(next, s) === i)
    return [
      config.num > 0 && canonical(config) !== canonical(configs[config.num - 1] ?? null)
      && `g${i} has a configuration ${config.num} that is not the controller's: it assigns ${holdersText(config)}`,
      ...Table.keys(shards).map((s) => holderOf(config, s) !== i && `g${i} holds shard ${s}, but its ${assigned(s)}`),
      ...Table.keys(arriving).map((s) =>
        !isComing(s) && `g${i} keeps an incomplete copy of shard ${s}, but does not wait for it: its ${assigned(s)}`
      ),
      ...leaving.map(({ dest, num, shard }) =>
        num > config.num
          ? `g${i} has frozen shard ${shard} for configuration ${num}, but is only in configuration ${config.num}`
          : (dest === i || dest !== holderOf(configs[num - 1]!, shard))
            && `g${i} sends shard ${shard} to ${dest === i ? "itself" : `g${dest}`}, and ${assigned(shard, num)}`
      )
    ]
  })

const OneServes = ({ after }: Run<World>): Sentences => {
  const logs = after.groups.flatMap((group, n) => [
    ...after.logs[n]!.former.map((former) => ({ name: `an earlier log of g${n + 1}`, group: former.group })),
    { name: `g${n + 1}`, group }
  ])
  return shardsOf(after).map((s) => {
    const holders = logs.flatMap(({ group, name }) => {
      const content = Table.get(group.shards, s)
      return content === undefined ? [] : [`by ${name} in configuration ${group.config.num} (${keysText(content.kv)})`]
    })
    return holders.length > 1
      && `Shard ${s} is served ${holders.length === 2 ? "twice" : "several times"}: ${listed(holders)}`
  })
}

const DeletedAfterArrival = ({ after, before }: Run<World>): Sentences =>
  before.groups.flatMap(({ leaving }, n) =>
    leaving.filter(({ num, shard }) => !after.groups[n]!.leaving.some((l) => l.shard === shard && l.num === num))
      .flatMap(({ content, dest, num, shard }) => {
        const hasArrived = LogsOf(before, dest).some(({ group: { config, shards }, since }) =>
          num > since && (config.num > num || (config.num === num && Table.get(shards, shard) !== undefined))
        )
        const { config } = before.groups[dest - 1]!
        return hasArrived ? [] : [
          `g${n + 1} deletes the copy of shard ${shard} (${keysText(content.kv)}) that configuration ${num} moves to `
          + `g${dest}, but g${dest} has not received it, and is in configuration ${config.num}`
        ]
      })
  )

const LockedStays = ({ after, before }: Run<World>): Sentences =>
  shardsOf(after).flatMap((s) => {
    const [was, is] = [ContentOf(before, s).kv.data, ContentOf(after, s).kv.data]
    const locked = Table.entries(was).filter(([name, lock]) => valueOf(is, name) === lock).map(([name]) =>
      lockedBy(name)
    )
    return changedKeys(was, is).filter((key) => locked.includes(key))
      .map((key) => `${valueChange(key, valueOf(was, key), valueOf(is, key))} in shard ${s}, while it is locked`)
  })

const LooksAreFresh = ({ after }: Run<World>): Sentences =>
  after.groups.flatMap((group, n) =>
    shardsOf(after).flatMap((s) => {
      const [seen, { data }] = [Look(group, n + 1, s)?.data, ContentOf(after, s).kv]
      return changedKeys(seen ?? data, data).map((key) =>
        `A read of shard ${s} at g${n + 1} finds ${keyText(key)} ${valueText(valueOf(seen!, key))}, `
        + `but it is ${valueText(valueOf(data, key))}`
      )
    })
  )

const RefinesKV = (run: Run<World>): Sentences => {
  const applied = appliedIn(run)
  const callerName = (caller: string): string => `client ${caller.replace(" ", " at shard ")}`
  return [
    ...refinementFaults({ history: statesOf(run).map(promised), applied, callerName }),
    ...shardsOf(run.after).map((s) => {
      const [was, is] = [keysText(ContentOf(run.before, s).kv), keysText(ContentOf(run.after, s).kv)]
      const isKept = run.after.groups.flatMap((_, n) => LogsOf(run.after, n + 1)).some(({ group }) => keeps(group, s))
      return applied === undefined && was !== is
        && `Shard ${s} had ${was}, and now ${isKept ? `has ${is}` : "no group serves it or has a frozen copy of it"}`
    })
  ]
}

/** The steps in which the log time of a shard falls, while one group holds it. */
const timeReversals = ({ steps }: Run<World>): Sentences =>
  steps.flatMap(({ after, before }, n) =>
    after.groups.flatMap(({ shards }, g) =>
      Table.entries(shards).map(([s, { kv: { time } }]) => {
        const old = Table.get(before.groups[g]!.shards, s)?.kv.time ?? time
        return time < old && `The log time of shard ${s} has gone back from ${old} to ${time} in step ${n + 1}`
      })
    )
  )

const ExpireOnlyByTime = (run: Run<World>): Sentences => [
  ...timeReversals(run),
  ...run.after.messages.map((m) =>
    m.type === "Reply" && m.reply.status === "SESSION_EXPIRED" && ContentOf(run.after, m.shard).kv.time === 0
    && `Session ${m.reply.session} of ${m.dest} is lost: shard ${m.shard} reports it as expired at log time 0`
  )
]

const EndsSettled = ({ after: { clients, groups } }: Run<World>): Sentences => [
  "No group can take a step, and no client can receive a reply",
  ...groups.map((group, n) =>
    listed([
      `g${n + 1} stays in configuration ${group.config.num}`,
      ...awaited(group, n + 1).map((s) => `waits for shard ${s}`),
      ...group.leaving.map(({ dest, shard }) => `keeps its frozen copy of shard ${shard} for g${dest}`)
    ])
  ),
  ...Object.entries(clients).flatMap(([c, all]) =>
    all.map(({ waiting }, n) =>
      waiting.size > 0 && `${c} still waits for ${numbered("request", Table.keys(waiting))} at shard ${n + 1}`
    )
  )
]

export const shardsExplainer: Explainer<World> = {
  state,
  effects,
  faults: {
    HasOnlyItsOwn,
    OneServes,
    DeletedAfterArrival,
    LockedStays,
    LooksAreFresh,
    ExpireOnlyByTime,
    RefinesKV,
    EndsSettled
  }
}
