/** Edits of the example's store: mistakes, each with the method and section that its finding names, and correct variations. */
import { readFileSync } from "node:fs"
import type { sections } from "../../../../../check/tools/driver/sessions/sections.ts"
import { gradeStore } from "../../../../../check/tools/driver/sessions/gradeStore.ts"
import type { StoreOptions } from "../../../../../check/tools/driver/service/grade.ts"
import type { StoreGrade } from "../../../../../check/tools/driver/service/report.ts"
import type { Method, Store } from "../../../../../check/tools/driver/sessions/Store.ts"
import { exampleWith } from "../campaign/exampleWith.ts"
import { editedText, type Edits, loadFile } from "../service/edits.ts"

const example = readFileSync(new URL("../../../../../examples/adapters/typescript/store.ts", import.meta.url), "utf8")

export const edited = (edits: Edits): string => editedText(example, edits)

export const load = (text: string): Promise<Store> => loadFile("store.ts", text)

export const graded = async (text: string, options: StoreOptions = {}): Promise<StoreGrade> =>
  gradeStore(await load(text), exampleWith(), options)

const check = "if (session !== undefined && seq <= session.seq) return seq === session.seq ? session.value : undefined"
const propose = "const index = this.host.propose(request)"
const first = (code: string): Edits[number] => [propose, `${code}\n${propose}`]
const same = "request?.client === client && request.seq === seq"
const copy = "structuredClone({ data: this.data, sessions: this.sessions })"
const save = "this.sessions.set(client, { seq, value })"
const rotate = "this.guess = (this.guess + 1) % this.servers.length"
const current = "this.operation === undefined || reply.seq !== this.seq"
const refused = "if (!reply.ok) return this.timeout()"
const retry = "this.guess = (this.guess + 1) % this.servers.length; this.send()"
const wait = "else this.waiting.set(index, request)"
const result = (value: string): string =>
  `return this.host.reply(request.client, { seq: request.seq, ok: true, value: ${value} })`
const cached = (test: string): Edits[number] =>
  first(`const known = this.sessions.get(request.client); if (known && ${test}) ${result("known.value")}`)
const localRead = (test: string): Edits[number] =>
  first(`if (request.operation.op === "get" && ${test}) ${result("this.value(request.operation.key)")}`)

/** It does no harm until a change of leader keeps the first copy from its commit. */
export const dropsWaitingRetry = first(
  "if ([...this.waiting.values()].some((it) => it.client === request.client && it.seq === request.seq)) return"
)

type Mistake = readonly [name: string, method: Method, section: keyof typeof sections, ...edits: Edits]

/** The mistakes that chapters 6 and 7 describe. Each makes a history illegal. */
export const classics: ReadonlyArray<Mistake> = [
  ["a retry that is applied twice", "Server.apply", "sessions", [check, ""]],
  [
    "duplicates that are checked on arrival",
    "Server.apply",
    "arrival",
    [check, ""],
    cached("known.seq === request.seq")
  ],
  ["a snapshot without the table", "Server.snapshot", "snapshots", [
    copy,
    "{ data: new Map(this.data), sessions: new Map() }"
  ]],
  ["a retry that gets a newer reply", "Server.apply", "sessions", [
    "? session.value :",
    "? this.value(operation.key) :"
  ]],
  ["a read from a deposed leader", "Server.request", "reads", localRead("this.host.isLeader()")],
  ["a reply for another command at the same index", "Server.apply", "matching", [same, "true"]]
]

export const mistakes: ReadonlyArray<Mistake> = [
  [
    "a new number after a timeout",
    "Client.timeout",
    "sessions",
    [refused, `if (!reply.ok) { ${retry}; return }`],
    [`${rotate}\n`, `${rotate}; this.seq++\n`]
  ],
  ["a new number after a refusal", "Client.receive", "sessions", [
    refused,
    "if (!reply.ok) { this.seq++; return this.timeout() }"
  ]],
  ["one number for all calls", "Client.call", "sessions", ["this.seq += 1", "this.seq = 1"]],
  ["no new number for a get", "Client.call", "sessions", [
    "this.seq += 1",
    `if (operation.op !== "get") this.seq += 1`
  ]],
  ["one id for all clients", "Client.call", "sessions", ["client: this.id", "client: 1"]],
  ["a stale reply for the current call", "Client.receive", "matching", [current, "this.operation === undefined"]],
  ["a call that finishes twice", "Client.receive", "matching", [
    current,
    "reply.seq !== this.seq || !reply.ok && !this.operation"
  ]],
  ["a refusal as a result", "Client.receive", "leader", [refused, `if (!reply.ok) reply = { ...reply, value: "" }`]],
  [
    "a client that gives up",
    "Client.timeout",
    "leader",
    [refused, "if (!reply.ok) return"],
    [rotate, `this.operation = undefined; return this.host.finish("")`]
  ],
  ["a client that never retries", "Client.timeout", "leader", [rotate, "return"]],
  [
    "a timeout that stays with a silent server",
    "Client.timeout",
    "leader",
    [rotate, ""],
    [refused, `if (!reply.ok) { ${retry}; return }`]
  ],
  ["a refusal that stays with a follower", "Client.receive", "leader", [refused, "if (!reply.ok) return this.send()"]],
  ["an empty result that is ignored", "Client.receive", "matching", ["if (!reply.ok)", "if (!reply.value)"]],
  ["a position in place of a server", "Client.call", "exercise", ["this.servers[this.guess]!", "this.guess"]],
  ["a read at any server", "Server.request", "reads", localRead("true")],
  ["a reply before the commit", "Server.request", "matching", [
    wait,
    `else ${result(`request.operation.value ?? this.value(request.operation.key)`)}`
  ]],
  ["a write on arrival", "Server.request", "arrival", [
    wait,
    "else { this.execute(request); this.waiting.set(index, request) }"
  ]],
  ["a table that is filled on arrival", "Server.request", "arrival", [
    wait,
    `else { this.sessions.set(request.client, { seq: request.seq, value: "" }); this.waiting.set(index, request) }`
  ]],
  [
    "a retry that is dropped on arrival",
    "Server.request",
    "arrival",
    first("if (this.sessions.get(request.client)?.seq >= request.seq) return")
  ],
  [
    "the previous call's reply on arrival",
    "Server.request",
    "matching",
    cached(`known.seq <= request.seq && request.operation.op !== "get"`)
  ],
  ["a retry that is dropped while its first copy waits", "Server.request", "arrival", dropsWaitingRetry],
  ["a waiter that is not noted", "Server.request", "matching", [wait, ""]],
  ["only the latest number as a duplicate", "Server.apply", "sessions", ["seq <= session.seq", "seq === session.seq"]],
  ["only earlier numbers as duplicates", "Server.apply", "sessions", ["seq <= session.seq", "seq < session.seq"]],
  [
    "one session for all clients",
    "Server.apply",
    "sessions",
    ["sessions.get(client)", "sessions.get(0)"],
    ["sessions.set(client", "sessions.set(0"]
  ],
  ["a table at the leader alone", "Server.apply", "sessions", [save, `if (this.host.isLeader()) ${save}`]],
  ["a late copy that lowers the session's number", "Server.apply", "sessions", [
    check,
    `if (session && seq < session.seq) { session.seq = seq; return undefined }\n${check}`
  ]],
  ["a reply only to a retry", "Server.apply", "sessions", ["    return value\n", "    return undefined\n"]],
  ["no reply to a duplicate", "Server.apply", "sessions", [
    "seq === session.seq ? session.value : undefined",
    "undefined"
  ]],
  ["a waiter that is matched by client alone", "Server.apply", "matching", [same, "request?.client === client"]],
  ["a waiter that is matched by number alone", "Server.apply", "matching", [same, "request?.seq === seq"]],
  ["a no-op that is executed", "Server.apply", "exercise", ["request === null ? undefined : ", ""]],
  ["an append that replaces", "Server.apply", "sessions", ["this.value(operation.key) + ", ""]],
  ["a snapshot of live state", "Server.snapshot", "snapshots", [copy, "{ data: this.data, sessions: this.sessions }"]],
  [
    "a snapshot of live sessions",
    "Server.snapshot",
    "snapshots",
    [copy, "{ data: new Map(this.data), sessions: new Map(this.sessions) }"],
    [save, "this.sessions.set(client, Object.assign(session ?? {}, { seq, value }))"]
  ],
  ["Maps through JSON", "Server.snapshot", "snapshots", [copy, `JSON.parse(JSON.stringify(${copy}))`]],
  ["a snapshot without the data", "Server.snapshot", "snapshots", ["data: this.data,", "data: new Map(),"]],
  ["a snapshot without the replies", "Server.snapshot", "snapshots", [
    "sessions: this.sessions }",
    `sessions: new Map([...this.sessions].map(([id, { seq }]) => [id, { seq, value: "" }])) }`
  ]],
  ["a snapshot that clears the table", "Server.snapshot", "snapshots", [
    `return ${copy}`,
    `const all = ${copy}; this.sessions.clear(); return all`
  ]],
  ["a restore without the table", "Server.restore", "snapshots", ["this.sessions = snapshot.sessions", ""]],
  ["a restore without the data", "Server.restore", "snapshots", ["this.data = snapshot.data", ""]],
  ["a restore that keeps older sessions", "Server.restore", "snapshots", [
    "= snapshot.sessions",
    "= new Map([...snapshot.sessions, ...this.sessions])"
  ]],
  ["a restore with ids as strings", "Server.restore", "snapshots", [
    "= snapshot.sessions",
    "= new Map(Object.entries(Object.fromEntries(snapshot.sessions)))"
  ]]
]

export const variations: ReadonlyArray<readonly [name: string, ...edits: Edits]> = [
  ["the example"],
  ["a saved reply on arrival too", cached("known.seq === request.seq")],
  [
    "gets outside the table, with a new number for a retry",
    [check, `if (operation.op === "get") return this.value(operation.key)\n${check}`],
    [rotate, `${rotate}; if (this.operation.op === "get") this.seq++`]
  ],
  ["the latest reply for a late copy", ["seq === session.seq ? session.value : undefined", "session.value"]],
  ["a reply from every server that applies", [wait, ""], ["this.waiting.get(index)", "request ?? undefined"]],
  [
    "waiters by client",
    ["waiting.set(index", "waiting.set(request.client"],
    ["waiting.get(index)", "waiting.get(request?.client)"],
    ["waiting.delete(index)", "waiting.delete(request.client)"]
  ],
  ["a replaced request that is proposed again", [
    "this.host.reply(client, isSame",
    "if (!isSame) return this.request(waiter)\nthis.host.reply(client, isSame"
  ]],
  ["a client that ignores refusals", [refused, "if (!reply.ok) return"]],
  [
    "a client that asks all servers",
    [refused, "if (!reply.ok) return"],
    ["this.host.send(this.servers[this.guess]!", "for (const server of this.servers) this.host.send(server"]
  ],
  ["a client that tries each server three times", [
    rotate,
    `if ((this.tries = (this.tries ?? 0) + 1) % 3 === 0) ${rotate}`
  ]],
  [
    "a snapshot as JSON",
    [copy, "JSON.stringify([[...this.data], [...this.sessions]])"],
    ["snapshot.data", "new Map(JSON.parse(snapshot)[0])"],
    ["snapshot.sessions", "new Map(JSON.parse(snapshot)[1])"]
  ]
]
