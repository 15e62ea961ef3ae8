/** Edits of the example's sharded store: mistakes, each with the method and section that its finding names, and correct variations. */
import { readFileSync } from "node:fs"
import type { StoreOptions } from "../../../../../check/tools/driver/service/grade.ts"
import type { StoreGrade } from "../../../../../check/tools/driver/service/report.ts"
import { gradeShards } from "../../../../../check/tools/driver/shards/gradeShards.ts"
import type { sections } from "../../../../../check/tools/driver/shards/sections.ts"
import type { Sharded } from "../../../../../check/tools/driver/shards/Sharded.ts"
import { editedText, type Edits, loadFile } from "../service/edits.ts"

const example = readFileSync(new URL("../../../../../examples/adapters/typescript/shards.ts", import.meta.url), "utf8")

export const edited = (edits: Edits): string => editedText(example, edits)

export const graded = async (text: string, options: StoreOptions = {}): Promise<StoreGrade> =>
  gradeShards(await loadFile<Sharded>("shards.ts", text), options)

type Edit = Edits[number]

const before = (line: string, code: string): Edit => [line, `${code}\n${line}`]
const after = (line: string, code: string): Edit => [line, `${line}\n${code}`]

const order = "count(b) - count(a) || a - b"
const refused = "if (!reply.ok) return this.timeout()"
const requery = "timeout(): void {\n    this.config = this.host.query()"
const propose = "this.host.propose(message)"
const lookUp = "const shard = this.shards.get(shardOf(key))"
const refuse = "if (shard === undefined) return this.host.reply(client, { seq, ok: false })"
const isNew = "seq > (shard.sessions.get(client)?.seq ?? 0)"
const query = "this.host.query(this.config.num + 1)"
const pull = "if (next !== undefined) this.host.propose(next)"
const push = "for (const migration of this.frozen) this.host.send(migration.to, migration)"
const isNext = "config.num !== this.config.num + 1"
const waits = "this.config.owners.some((_, shard) => this.awaits(shard))"
const freeze = `this.frozen.push({ type: "migration", shard, num: config.num, from: this.group, to, content })`
const enter = "    this.config = config"
const early = "if (num > this.config.num) return"
const isAwaited = "num === this.config.num && this.awaits(shard)"
const install = "this.shards.set(shard, content)"
const confirm = `this.host.send(from, { type: "confirmation", shard, num })`
const isOther = "it.shard !== shard || it.num !== num"
const state = "{ config: this.config, shards: this.shards, frozen: this.frozen }"
const copy = `structuredClone(${state})`
const frozenCopy = "this.frozen.findLast((it) => it.shard === shardOf(key))?.content"
const empty = "{ data: new Map(), sessions: new Map() }"
const refuseOnArrival = before(
  propose,
  `if (message.type === "request" && !this.shards.has(shardOf(message.operation.key))) {
    return this.host.reply(message.client, { seq: message.seq, ok: false })
  }`
)
const everyTicks = (ticks: number): Edit =>
  after("tick(): void {", `if ((this.ticks = (this.ticks ?? 0) + 1) % ${ticks} > 0) return`)

export type Mistake = readonly [name: string, method: string, section: keyof typeof sections, ...edits: Edits]

/** A late copy of a get lowers the client's saved number, so the retry of its next append is executed again. */
export const lateGet: Edit = [isNew, `operation.op === "get" || ${isNew}`]

/** A server repeats each refusal that it has made, even after the shard has arrived. */
export const rememberedRefusal: Edit = [
  refuse,
  `if (shard === undefined) (this.refused ??= new Set()).add(client + " " + seq)
  if (this.refused?.has(client + " " + seq)) return this.host.reply(client, { seq, ok: false })`
]

/** A correct design that the stage refuses: each migration has a copy of the group's table, which the target merges. */
export const tableOfGroup: Edits = [
  after("  frozen: Migration[] = []", "sessions = new Map()"),
  [isNew, isNew.replace("shard.", "this.")],
  ["shard.sessions.set(", "this.sessions.set("],
  ["session = shard.sessions", "session = this.sessions"],
  ["to, content })", "to, content: { ...content, sessions: new Map(this.sessions) } })"],
  [
    install,
    `{
      ${install}
      for (const [id, it] of content.sessions) if (it.seq > (this.sessions.get(id)?.seq ?? 0)) this.sessions.set(id, it)
    }`
  ],
  ["frozen: this.frozen }", "frozen: this.frozen, sessions: this.sessions }"],
  after("this.frozen = snapshot.frozen", "this.sessions = snapshot.sessions")
]

/** The mistakes that let a client see a history that is not linearizable. */
export const illegal: ReadonlyArray<Mistake> = [
  ["a saved result that is empty, and so counts as none", "Server.serve", "sessions", [
    "if (seq > (shard.sessions.get(client)?.seq ?? 0)) {",
    `const last = shard.sessions.get(client)
    if (seq > (last?.seq ?? 0) || (seq === last!.seq && !last!.value && operation.op === "put")) {`
  ]],
  ["a late get that lowers the saved number", "Server.serve", "sessions", lateGet],
  ["sessions that stay behind", "Server.reconfigure", "sessions", [
    "to, content })",
    "to, content: { ...content, sessions: new Map() } })"
  ]],
  ["sessions that are not installed", "Server.install", "sessions", [
    install,
    "this.shards.set(shard, { ...content, sessions: new Map() })"
  ]],
  ["an owner that is checked on arrival", "Server.serve", "routing", refuseOnArrival, [
    lookUp,
    `${lookUp} ?? ${frozenCopy}`
  ]],
  ["a shard that is served before it arrives", "Server.serve", "routing", [
    lookUp,
    `${lookUp} ?? (this.awaits(shardOf(key)) ? ${empty} : undefined)`
  ]],
  [
    "a shard that begins empty at its target",
    "Server.reconfigure",
    "migration",
    after(enter, `for (const shard of [0, 1, 2]) if (this.awaits(shard)) this.shards.set(shard, ${empty})`)
  ],
  ["a second copy that is installed", "Server.install", "migration", [isAwaited, "num === this.config.num"]],
  ["an old copy that is installed", "Server.install", "order", [isAwaited, "this.awaits(shard)"]],
  ["a new number after a refusal", "Client.receive", "sessions", [
    refused,
    "if (!reply.ok) { this.request.seq = ++this.seq; return this.timeout() }"
  ]],
  [
    "a read from the frozen copy",
    "Server.serve",
    "routing",
    before(
      refuse,
      `if (!shard && operation.op === "get" && ${frozenCopy}) return this.host.reply(client, { seq, ok: true, value: ${frozenCopy}.data.get(key) ?? "" })`
    )
  ]
]

/** The mistakes that keep a call, a migration or a deletion from its end. */
export const endless: ReadonlyArray<Mistake> = [
  [
    "a configuration that is skipped",
    "Server.reconfigure",
    "order",
    [query, "this.host.query()"],
    [isNext, "config.num <= this.config.num"]
  ],
  ["only the latest configuration as a proposal", "Server.tick", "order", [query, "this.host.query()"]],
  ["a configuration before the shards have arrived", "Server.reconfigure", "order", [` || ${waits}`, ""]],
  [
    "a refusal in the session",
    "Server.serve",
    "sessions",
    before(
      refuse,
      `if (!shard && seq > (${frozenCopy}?.sessions.get(client)?.seq ?? 0)) ${frozenCopy}?.sessions.set(client, { seq, value: "WRONG_GROUP" })`
    ),
    ["{ seq, ok: true, value: session.value }", `{ seq, ok: session.value !== "WRONG_GROUP", value: session.value }`]
  ],
  [
    "a shard that is sent only once",
    "Server.tick",
    "migration",
    [push, ""],
    after(freeze, "this.host.send(to, this.frozen.at(-1))")
  ],
  [
    "a deletion after the sending",
    "Server.tick",
    "migration",
    after(push, `for (const { shard, num } of this.frozen) this.host.propose({ type: "confirmation", shard, num })`)
  ],
  [
    "a confirmation before the commit",
    "Server.receive",
    "migration",
    before(
      propose,
      `if (message.type === "migration" && message.num <= this.config.num) { const { from, shard, num } = message; ${confirm} }`
    )
  ],
  ["a confirmation of an early copy", "Server.install", "migration", [early, ""]],
  ["a late confirmation that deletes a newer copy", "Server.forget", "migration", [isOther, "it.shard !== shard"]],
  ["a snapshot without the frozen shards", "Server.snapshot", "snapshots", ["frozen: this.frozen }", "frozen: [] }"]],
  ["a client that never asks the controller again", "Client.receive", "routing", [requery, "timeout(): void {"]],
  ["a confirmation that is not repeated", "Server.install", "migration", [install, `${install}; else return`]],
  ["no service while a shard is awaited", "Server.serve", "migration", [
    "shard === undefined)",
    `shard === undefined || ${waits})`
  ]],
  ["no service while a shard is frozen", "Server.serve", "migration", [
    "shard === undefined)",
    "shard === undefined || this.frozen.length > 0)"
  ]]
]

export const ofRebalance: ReadonlyArray<Mistake> = [
  ["uneven shares", "rebalance", "controller", ["owner ?? places.shift()!", "owner ?? sorted.at(-1)"]],
  ["shares without a look at the owners", "rebalance", "controller", [
    "return kept.map((owner) => owner ?? places.shift()!)",
    "return owners.map((_, n) => sorted[n % sorted.length])"
  ]],
  ["the larger shares for the lowest ids", "rebalance", "controller", [order, "a - b"]],
  ["ties in the order of the input", "rebalance", "controller", [order, "count(b) - count(a)"]],
  ["a change of the old owners", "rebalance", "controller", [
    "return kept.map((owner) => owner ?? places.shift()!)",
    "return Object.assign(owners, kept.map((owner) => owner ?? places.shift()))"
  ]]
]

export const others: ReadonlyArray<Mistake> = [
  ["an owner that is checked on arrival, and a shard that is gone", "Server.serve", "routing", refuseOnArrival, [
    refuse,
    ""
  ]],
  [
    "a private member that the snapshot lacks",
    "Server.restore",
    "snapshots",
    after(enter, "this.entered = config.num"),
    [early, "if (num > (this.entered ?? 1)) return"]
  ],
  ["a list of awaited shards outside the log", "Server.install", "migration", after(pull, "this.ticked = true"), [
    isAwaited,
    `this.ticked && ${isAwaited}`
  ]],
  ["a confirmation with the target's number", "Server.install", "migration", [
    confirm,
    confirm.replace("num", "num: this.config.num")
  ]],
  ["a confirmation to the wrong group", "Server.install", "migration", ["send(from,", "send(this.group,"]],
  [
    "a frozen copy that is thawed when its shard returns",
    "Server.reconfigure",
    "migration",
    after(
      enter,
      "for (const it of this.frozen) if (this.awaits(it.shard)) this.shards.set(it.shard, structuredClone(it.content))"
    )
  ],
  ["a configuration that bypasses the log", "Server.tick", "migration", [
    pull,
    "if (next !== undefined) this.reconfigure(next)"
  ]],
  [
    "a deletion that bypasses the log",
    "Server.receive",
    "migration",
    before(propose, `if (message.type === "confirmation") return this.forget(message)`)
  ],
  ["a new number with the old owners", "Server.reconfigure", "order", [enter, "this.config.num = config.num"]],
  [
    "a get without the log",
    "Server.receive",
    "reads",
    before(
      propose,
      `const shard = message.operation?.op === "get" && this.shards.get(shardOf(message.operation.key)); if (shard) return this.host.reply(message.client, { seq: message.seq, ok: true, value: shard.data.get(message.operation.key) ?? "" })`
    )
  ],
  ["no check for duplicates", "Server.serve", "sessions", [isNew, "true"]],
  ["a late copy that is executed", "Server.serve", "sessions", ["seq > (shard", "seq !== (shard"]],
  ["a newer value for a retry", "Server.serve", "sessions", [
    "value: session.value",
    `value: shard.data.get(key) ?? ""`
  ]],
  ["a stale reply for the current call", "Client.receive", "matching", [
    "reply.seq !== this.request?.seq",
    "!this.request"
  ]],
  [
    "a timeout that stays with a silent group",
    "Client.timeout",
    "routing",
    [requery, "timeout(): void {"],
    [refused, "if (!reply.ok) { this.config = this.host.query(); return this.timeout() }"]
  ],
  ["a client that never retries", "Client.timeout", "routing", after("timeout(): void {", "return")],
  ["a configuration that is proposed once", "Server.tick", "order", [
    pull,
    "if (next && next.num !== this.proposed && !" + waits + ") { this.proposed = next.num; this.host.propose(next) }"
  ]],
  ["a configuration that is applied again", "Server.reconfigure", "order", [
    isNext,
    "config.num > this.config.num + 1"
  ]],
  ["a frozen shard that is still served", "Server.reconfigure", "migration", ["this.shards.delete(shard)", ""]],
  ["a frozen copy with the old number", "Server.reconfigure", "migration", ["num: config.num", "num: this.config.num"]],
  [
    "frozen copies that the next configuration drops",
    "Server.reconfigure",
    "migration",
    before("for (const [shard, content] of this.shards) {", "this.frozen = []")
  ],
  ["a migration with the current number", "Server.tick", "migration", [
    "migration.to, migration)",
    "migration.to, { ...migration, num: this.config.num })"
  ]],
  ["only the first frozen shard is sent", "Server.tick", "migration", [
    "of this.frozen) this.host.send",
    "of this.frozen.slice(0, 1)) this.host.send"
  ]],
  ["a shard that leaves only after the others arrive", "Server.tick", "migration", [push, `if (!${waits}) ${push}`]],
  ["an early copy that is installed", "Server.install", "order", [
    early,
    `if (num > this.config.num) return void ${install}`
  ]],
  ["no confirmation of an old copy", "Server.install", "migration", [
    "num > this.config.num",
    "num !== this.config.num"
  ]],
  ["a confirmation for all shards of a configuration", "Server.forget", "migration", [isOther, "it.num !== num"]],
  ["a confirmation only for the current configuration", "Server.forget", "migration", [
    isOther,
    `num !== this.config.num || ${isOther}`
  ]],
  ["a snapshot of live state", "Server.snapshot", "snapshots", [copy, state]],
  ["a snapshot without the configuration", "Server.snapshot", "snapshots", [
    "{ config: this.config,",
    "{ config: this.host.query(1),"
  ]],
  ["Maps through JSON", "Server.snapshot", "snapshots", [copy, `JSON.parse(JSON.stringify(${state}))`]],
  ["a restore without the frozen shards", "Server.restore", "snapshots", ["this.frozen = snapshot.frozen", ""]],
  ["a restore that keeps older shards", "Server.restore", "snapshots", [
    "= snapshot.shards",
    "= new Map([...this.shards, ...snapshot.shards])"
  ]]
]

export const variations: ReadonlyArray<readonly [name: string, ...edits: Edits]> = [
  ["the example"],
  ["a tick that acts once in 20", everyTicks(20)],
  ["a configuration that is pulled once in 20 ticks", [
    pull,
    `if ((this.ticks = (this.ticks ?? 0) + 1) % 20 === 0) ${pull}`
  ]],
  [
    "proposals in batches",
    [propose, "(this.batch ??= []).push(message)"],
    after(push, "for (const it of this.batch?.splice(0) ?? []) this.host.propose(it)"),
    everyTicks(5)
  ],
  ["all missing configurations at once", [
    pull,
    "for (let n = this.config.num + 1; this.host.query(n); n++) this.host.propose(this.host.query(n))"
  ]],
  [
    "a configuration that is pulled when a message is early",
    before(propose, `if (message.num > this.config.num) this.host.propose(${query})`)
  ],
  ["a shard that is also sent when it is frozen", after(freeze, "this.host.send(to, this.frozen.at(-1))")],
  ["a next configuration only after all confirmations", [isNext, `${isNext} || this.frozen.length > 0`]],
  [
    "refusals and confirmations on arrival too",
    refuseOnArrival,
    before(
      propose,
      `if (message.type === "migration") { const { from, shard, num } = message; if (num > this.config.num) return; if (num < this.config.num || !this.awaits(shard)) return ${confirm} }`
    )
  ],
  ["one frozen copy for each shard, until the shard is back", [
    install,
    `{ ${install}; this.frozen = this.frozen.filter((it) => it.shard !== shard) }`
  ]],
  [
    "an early copy that waits in the state",
    [
      early,
      "if (num > this.config.num) return void (this.early = [...this.early ?? [], { shard, num, from, content }].slice(-3))"
    ],
    after(enter, "for (const it of this.early?.splice(0) ?? []) this.install(it)"),
    ["frozen: this.frozen }", "frozen: this.frozen, early: this.early }"],
    after("this.frozen = snapshot.frozen", "this.early = snapshot.early")
  ],
  [
    "gets outside the sessions",
    after(
      refuse,
      `if (operation.op === "get") return this.host.reply(client, { seq, ok: true, value: shard.data.get(key) ?? "" })`
    )
  ],
  [
    "a saved result from the frozen copy",
    before(
      refuse,
      `const saved = ${frozenCopy}?.sessions.get(client); if (saved?.seq === seq) return this.host.reply(client, { ...saved, ok: true })`
    )
  ],
  [
    "a session that is copied to all shards of the group",
    before(
      "const session = shard.sessions.get(client)!",
      "for (const it of this.shards.values()) if ((it.sessions.get(client)?.seq ?? 0) < shard.sessions.get(client).seq) it.sessions.set(client, shard.sessions.get(client))"
    )
  ],
  [
    "a client that asks the controller for each call",
    after("call(operation: Operation): void {", "this.config = this.host.query()")
  ],
  ["a client that ignores refusals", [refused, "if (!reply.ok) return"]],
  ["a client that tries each group in turn", [
    "this.config.owners[shardOf(this.request!.operation.key)]!",
    "this.guess = (this.guess ?? 0) % 3 + 1"
  ]],
  ["a client that asks all groups", [
    "this.host.send(this.config.owners[shardOf(this.request!.operation.key)]!",
    "for (const group of [1, 2, 3]) this.host.send(group"
  ]],
  [
    "a snapshot as JSON",
    [copy, `JSON.stringify(${state}, (_, it) => it instanceof Map ? { map: [...it] } : it)`],
    before(
      "this.config = snapshot.config",
      "snapshot = JSON.parse(snapshot, (_, it) => it?.map instanceof Array ? new Map(it.map) : it)"
    )
  ],
  [
    "a snapshot with only the configuration's number",
    ["{ config: this.config,", "{ num: this.config.num,"],
    ["snapshot.config", "this.host.query(snapshot.num)"]
  ],
  [
    "messages that change after their use",
    after(propose, "message.num = message.seq = -1"),
    after(pull, "next?.owners.fill(9)")
  ],
  ["the larger shares for the highest ids", [order, "count(b) - count(a) || b - a"]]
]
