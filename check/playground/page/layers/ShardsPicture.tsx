/** Replica groups with their served, frozen and incoming shards, the chunks between them, and the clients. */
import type { JSX } from "preact"
import type { Client } from "../../../../src/kv/Client.ts"
import type { Config } from "../../../../src/shards/Configs.ts"
import type { Content, Group } from "../../../../src/shards/Group.ts"
import type { ModelMoment } from "../../../models/scenarios/runner/ModelRun.ts"
import type { Mail, ShardedWorld } from "../../../models/shards/ShardedKV.ts"
import { savedRepliesLabel } from "../cluster/labels.ts"
import { useSession } from "../session/session.ts"
import { PersonIcon } from "../widgets/Person.tsx"

interface ShardProps {
  readonly shard: number
  readonly kind: "served" | "frozen" | "incoming"
  readonly status: string
  readonly content?: Content | undefined
}

const Shard = ({ content, kind, shard, status }: ShardProps): JSX.Element => {
  const { tableEntries } = useSession().engine
  const values = content === undefined ? [] : tableEntries(content.kv.data)
  const sessions = content === undefined ? [] : tableEntries(content.kv.sessions)
  return (
    <div class={`shard-card ${kind}`}>
      <div>
        <b>Shard {shard}</b> <span class="shard-status">{status}</span>
      </div>
      {content !== undefined && (
        <div class="shard-values">
          {values.length === 0 && <span class="muted">no keys</span>}
          {values.map(([key, value]) => <code>{key} = {value}</code>)}
        </div>
      )}
      {sessions.map(([id, { replies }]) => (
        <div class="shard-session">
          session {id}, {replies.size === 0 ? "no saved reply" : `saved: ${savedRepliesLabel(tableEntries(replies))}`}
        </div>
      ))}
    </div>
  )
}

interface GroupProps {
  readonly id: number
  readonly group: Group
  /** Whether the step on screen is this group's. */
  readonly acts: boolean
}

const GroupBox = ({ acts, group, id }: GroupProps): JSX.Element => {
  const { awaited, tableEntries } = useSession().engine
  const arriving = new Map(tableEntries(group.arriving))
  const cards = [
    ...tableEntries(group.shards).map(([shard, content]) => (
      <Shard shard={shard} kind="served" status="● serving" content={content} />
    )),
    ...group.leaving.map(({ content, dest, shard }) => (
      <Shard shard={shard} kind="frozen" status={`❄ frozen for g${dest}`} content={content} />
    )),
    ...[...new Set([...awaited(group, id), ...arriving.keys()])].map((shard) => {
      const { content, pieces = 0 } = arriving.get(shard) ?? {}
      const status = pieces === 0 ? "awaited" : `incomplete: chunk ${pieces}`
      return <Shard shard={shard} kind="incoming" status={status} content={content} />
    })
  ]
  return (
    <div class={acts ? "shard-group changed" : "shard-group"} data-group={id}>
      <h3>
        Group g{id} <span class="muted">in configuration {group.config.num}</span>
      </h3>
      {cards.length === 0 ? <p class="muted">no shard</p> : cards}
    </div>
  )
}

const configText = ({ holder }: Pick<Config, "holder">): string =>
  holder.map((group, n) => `shard ${n + 1} → ${group === null ? "no group" : `g${group}`}`).join(", ")

export const ShardsPicture = ({ moment }: { readonly moment: ModelMoment }): JSX.Element => {
  const { describeChoice, replyName, requestName, tableEntries } = useSession().engine
  const world = moment.world.actors[0] as ShardedWorld
  const { spec, step } = moment
  const touched = [
    ...(step?.alone as ShardedWorld | undefined)?.messages ?? [],
    ...world.messages.filter((m) => step !== undefined && !(step.before as ShardedWorld).messages.includes(m))
  ]
  const chip = (m: Mail, text: JSX.Element): JSX.Element => (
    <div class={`shard-message ${m.type.toLowerCase()}${touched.includes(m) ? " changed" : ""}`}>{text}</div>
  )

  const offers = world.messages.filter((m) => m.type === "Offer")
    .sort((a, b) => a.num - b.num || a.copy - b.copy || a.offset - b.offset)
  const migration = [
    ...offers.map((m) => {
      const { sessions, values } = m.change
      const keys = tableEntries(values).map(([key, value]) => `${key} = ${value}`)
      const load = [...keys, ...sessions.size > 0 ? ["sessions"] : []].join(", ") || "no keys"
      const name = `shard ${m.shard}, chunk ${m.offset + 1}`
      return chip(
        m,
        <>
          <b>{m.dest === 1 ? `g1 ← ${name}` : `${name} → g${m.dest}`}</b>
          {load}
        </>
      )
    }),
    ...world.messages.filter((m) => m.type === "Arrived").map((m) => chip(m, <b>✓ shard {m.shard} has arrived</b>))
  ]

  const client = (id: string, sessions: ReadonlyArray<Client>): JSX.Element => {
    const awaited = sessions.flatMap(({ waiting }) => tableEntries(waiting).map(([seq]) => `#${seq}`))
    const isAwaited = ({ reply, shard }: Extract<Mail, { type: "Reply" }>): boolean =>
      reply.status === "OK" && tableEntries(sessions[shard - 1]!.waiting).some(([seq]) => seq === reply.seq)
    const mail = world.messages.flatMap((m) =>
      m.type === "Request" && m.source === id
        ? [chip(m, <>↑ {requestName(m)}</>)]
        : m.type === "Reply" && m.dest === id
        ? [chip(m, <>↓ {replyName(m)}{isAwaited(m) && ", not yet received"}</>)]
        : []
    )
    // The model sends no message for a refusal, so the step that delivered the request has to say it.
    const delivered = (step?.alone as ShardedWorld | undefined)?.messages[0]
    const isUnserved = step?.ignored === true && delivered?.type === "Request" && delivered.source === id
    return (
      <div class={step?.actor === id ? "shard-client changed" : "shard-client"}>
        <PersonIcon />
        <b>Client {id}</b>
        <span class="muted">{awaited.length > 0 ? `waits for ${awaited.join(", ")}` : "idle"}</span>
        {mail.toReversed()}
        {isUnserved && <div class="shard-message changed">{describeChoice(spec, step)}</div>}
      </div>
    )
  }

  const planned = spec.layer === "shards" ? spec.plan : []
  const groups = world.groups.map((group, n) => (
    <GroupBox
      group={group}
      id={n + 1}
      acts={step?.actor === `g${n + 1}`}
    />
  ))
  return (
    <div class="shard-picture">
      <div class="shard-configs">
        <b>Configurations</b>
        {planned.map((possible, n) => (
          <span class={n < world.configs.length ? undefined : "planned"}>
            <b>{n + 1}</b> {(n < world.configs.length ? [world.configs[n]!] : possible).map(configText).join(" or ")}
          </span>
        ))}
      </div>
      <div class="shard-groups">
        {groups[0]}
        <div class="shard-network">
          <span class="muted">{migration.length === 0 ? "No migration yet" : "Sent; may arrive again"}</span>
          {migration}
        </div>
        {groups.slice(1)}
      </div>
      {Object.entries(world.clients).map(([id, sessions]) => client(id, sessions))}
    </div>
  )
}
