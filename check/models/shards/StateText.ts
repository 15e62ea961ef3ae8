/**
 * The text form of a sharded model's state: one line for each group, each client's session with a shard, and each
 * message.
 *
 *     group 1 in config 2; froze shard 1 for group 2 in config 2: @0 {k1=x} session 101 used@0 {1: null}
 *     group 2 in config 2; awaits shard 1
 *     c1 at shard 1 in 101, at 1; waits for 1 append k1 x
 */
import * as Table from "../../../src/kv/Table.ts"
import type { Config } from "../../../src/shards/Configs.ts"
import { awaited } from "../../../src/shards/Group.ts"
import type { Change, Content, Group } from "../../../src/shards/Group.ts"
import { clientLine, mapText, replyText, requestText } from "../kv/Notation.ts"
import type { ReadResult } from "./ReadResult.ts"
import type { Leader, Logs, Mail, ShardedWorld } from "./ShardedKV.ts"

const contentText = ({ kv, opened }: Content): string => `${mapText(kv)}, ids up to ${opened}`

/** `k1=x, k2 gone; session 1 …`. */
const changeText = ({ opened, sessions, time, values }: Change): string => {
  const { present, gone } = Object.groupBy(Table.entries(values), ([, value]) => value === null ? "gone" : "present")
  const data = Table.tableOf((present ?? []).map(([key, value]) => [key, value!] as const))
  return [contentText({ opened, kv: { time, data, sessions } }), ...(gone ?? []).map(([key]) => `${key} gone`)].join(
    ", "
  )
}

const groupLine = (g: Group, i: number): string =>
  [
    `group ${i} in config ${g.config.num}`,
    ...Table.entries(g.shards).map(([s, content]) => `has shard ${s}: ${contentText(content)}`),
    ...awaited(g, i).map((s) => `awaits shard ${s}`),
    ...Table.entries(g.arriving).map(([s, { content, copy, pieces }]) =>
      `has chunk ${pieces} of shard ${s} from leader ${copy}: ${contentText(content)}`
    ),
    ...g.leaving.map((l) => `froze shard ${l.shard} for group ${l.dest} in config ${l.num}: ${contentText(l.content)}`)
  ].join("; ")

const resultText = ({ listed = [], status, values = Table.empty, version }: ReadResult): string =>
  [status, ...version ? [`version ${version}`] : [], ...Table.entries(values).map((pair) => pair.join("=")), ...listed]
    .join(" ")

const mailLine = (m: Mail): string => {
  switch (m.type) {
    case "Request":
      return `request from ${m.source} to shard ${m.shard}: ${requestText(m.request)}`
    case "Reply":
      return `reply to ${m.dest} from shard ${m.shard}: ${replyText(m.reply)}`
    case "Offer":
      return `chunk ${m.offset + 1}${m.done ? " (last)" : ""} of shard ${m.shard} for config ${m.num}, `
        + `from leader ${m.copy} to group ${m.dest}: ${changeText(m.change)}`
    case "Arrived":
      return `shard ${m.shard} has arrived in config ${m.num}`
    case "ChunkReply":
      return `reply to leader ${m.copy} about ${
        m.done ? "the last" : "a"
      } chunk of shard ${m.shard} for config ${m.num}: `
        + (m.reply.status === "EXPECTS"
          ? `EXPECTS chunk ${m.reply.offset + 1} from leader ${m.reply.copy}`
          : m.reply.status)
    case "Seen":
      return `read of ${m.key} (${m.kind}) in shard ${m.shard} @${m.time}: ${resultText(m.result)}`
  }
}

/** `configuration 2: groups 1 2; holders 1 2`. */
export const configLine = ({ groups, holder, num }: Config): string =>
  `configuration ${num}: groups ${groups.join(" ") || "none"}; holders ${holder.map((g) => g ?? "-").join(" ")}`

const leaderLines = (i: number, leaders: ReadonlyArray<Leader>): ReadonlyArray<string> =>
  leaders.map((leader, n) =>
    [
      `leader ${n + 1} of group ${i}`,
      ...leader.sent.map(({ content, num, pieces, shard }) =>
        `has sent ${pieces} chunks of shard ${shard} for config ${num}: ${contentText(content)}`
      )
    ].join("; ")
  )

/** A number that has had only one log needs no line. */
const formerLines = (i: number, { former, owners, since }: Logs): ReadonlyArray<string> =>
  former.length === 0 ? [] : [
    [
      `group ${i} is log ${former.length + 1}`,
      ...since === 0 ? [] : [`has skipped to config ${since}`],
      ...owners.flatMap((owner, n) => owner === null ? [] : [`log ${owner} owns the tenure from config ${n + 1}`])
    ].join("; "),
    ...former.map(({ group }, n) => `log ${n + 1} ended as ${groupLine(group, i)}`)
  ]

/** Each configuration, group, client and message. */
export const worldLines = (
  { clients, configs, groups, logs, messages, terms }: ShardedWorld
): ReadonlyArray<string> => [
  ...configs.map(configLine),
  ...groups.map((g, n) => groupLine(g, n + 1)),
  ...logs.flatMap((all, n) => formerLines(n + 1, all)),
  ...terms.flatMap((leaders, n) => leaderLines(n + 1, leaders)),
  ...Object.entries(clients).flatMap(([c, all]) =>
    all.map((client, n) => clientLine(`${c} at shard ${n + 1}`, client))
  ),
  ...messages.map(mailLine)
]
