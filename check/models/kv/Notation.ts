/**
 * Worlds of clients and servers, for people: a line for the log, each server and each client.
 *
 *     log [1@0 open] [2@0 1:1 append k x] [3@9 1:1 append k x]
 *     s1 applied 2 @0 {k=x} session 1 used@0 {1: null}; snapshot at 1; answers 3 to c1
 *     c1 in 1, waits for 1 append k x; heard true
 */
import type { Client, Outcome } from "../../../src/kv/Client.ts"
import { keysOf } from "../../../src/kv/Map.ts"
import type { Operation, Response, Said } from "../../../src/kv/Map.ts"
import type { KV, Reply, Request, Stamped } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import type { KVServer, KVWorld, Mail } from "./ReplicatedKV.ts"

const response = (value: Response): string => JSON.stringify(value)

const said = (all: ReadonlyArray<Said>): string => `{${all.map(([key, value]) => `${key}=${value}`).join(", ")}}`

export const operation = (o: Operation): string =>
  o.op === "swap" ? `swap ${said(o.from)}->${said(o.to)}` : o.op === "cas" ? `cas ${o.key} ${o.from}->${o.to}` : [o.op, ...keysOf(o), ..."value" in o ? [o.value] : []].join(" ")

/** What a client asks for: `1:1 append k x`, command 1 of session 1. */
export const requestText = (r: Request): string =>
  r.type === "open" ? "open" : `${r.session}:${r.seq}${r.first === r.seq ? "" : ` from ${r.first}`} ${operation(r.operation)}`

/** What it is told: `1:1 null`. */
export const replyText = (r: Reply): string => {
  switch (r.status) {
    case "OPENED":
      return `session ${r.session}`
    case "OK":
      return `${r.session}:${r.seq} ${response(r.response)}`
    default:
      return `${r.session}:${r.seq} ${r.status}`
  }
}

/** A request with its clock reading: `@9 1:1 append k x`. */
export const stampedText = ({ request: r, time }: Stamped): string => `@${time} ${requestText(r)}`

const entry = (stamped: Stamped, n: number): string => `[${n + 1}${stampedText(stamped)}]`

/** Log time, map and sessions. */
export const mapText = ({ data, sessions, time }: KV): string =>
  [
    `@${time}`,
    `{${Table.entries(data).map(([key, value]) => `${key}=${value}`).join(", ")}}`,
    ...Table.entries(sessions).map(([id, s]) =>
      `session ${id} used@${s.used}${s.first === 1 ? "" : ` from ${s.first}`} `
      + `{${Table.entries(s.replies).map(([seq, value]) => `${seq}: ${response(value)}`).join(", ")}}`
    )
  ].join(" ")

const outcome = (heard: Outcome): string => heard.status === "OK" ? response(heard.response) : heard.status

const serverLine = (id: string, { applied, kv, snapshot, waiting }: KVServer): string =>
  [
    `${id} applied ${applied} ${mapText(kv)}`,
    ...(snapshot.index === 0 ? [] : [`snapshot at ${snapshot.index} ${mapText(snapshot.kv)}`]),
    ...Table.entries(waiting).map(([index, client]) => `answers ${index} to ${client}`)
  ].join("; ")

/** What a client has, waits for, and has heard. */
export const clientLine = (id: string, { heard, open, seq, session, waiting }: Client): string =>
  [
    `${id} ${open ? `in ${session}, at ${seq}` : "has no session"}`,
    ...Table.entries(waiting).map(([seq, o]) => `waits for ${seq} ${operation(o)}`),
    ...(heard === null ? [] : [`heard ${outcome(heard)}`])
  ].join("; ")

const mailLine = (m: Mail): string =>
  m.type === "Request" ? `${m.source} asks ${m.dest}: ${requestText(m.request)}` : `${m.dest} is told: ${replyText(m.reply)}`

/** The log, each server, each client, and the messages. */
export const worldLines = ({ clients, log, messages, servers }: KVWorld): ReadonlyArray<string> => [
  `log ${log.map(entry).join(" ")}`,
  ...Object.entries(servers).map(([id, s]) => serverLine(id, s)),
  ...Object.entries(clients).map(([id, c]) => clientLine(id, c)),
  ...messages.map(mailLine)
]
