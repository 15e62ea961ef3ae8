/** Counterexamples in the models of sessions. */
import { keysOf, valueOf } from "../../../src/kv/Map.ts"
import { InitKV } from "../../../src/kv/Sessions.ts"
import type { KV, Reply, Request } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { Alive, foldOf, LastUse, LogTime, promised } from "../kv/Properties.ts"
import type { KVWorld } from "../kv/ReplicatedKV.ts"
import { entryName, isCopyOf, storeSentence } from "../scenarios/steps/kv.ts"
import { keyText, listed, numbered, resultOf } from "../scenarios/steps/words.ts"
import { contentChanges, contentsText, expiryOf } from "./contents.ts"
import { statesOf } from "./Explainer.ts"
import type { Explainer, Run, Sentences } from "./Explainer.ts"
import { refinementFaults } from "./refinement.ts"
import type { Applied } from "./refinement.ts"

const storeAt = ({ log }: KVWorld, index: number): KV => foldOf(log)[index - 1]?.kv ?? InitKV

const replyText = (request: Request, reply: Reply): string => {
  if (reply.status === "OPENED") return `opens session ${reply.session}`
  return reply.status === "OK" && request.type === "command"
    ? `has the result ${resultOf(request.operation, reply.response)}`
    : `is refused with ${reply.status}`
}

const state = (world: KVWorld): Sentences => {
  const { clients, ghost, log, messages, servers } = world
  return [
    ...log.map(({ request }, n) =>
      `Entry ${n + 1} is ${entryName(world, request)}, and ${replyText(request, ghost.answers[n]!)}`
    ),
    log.length === 0 ? "The log is empty" : `The store has ${contentsText(ghost.kv)}`,
    ...Object.entries(servers).map(([s, { applied }]) =>
      log.length > 0 && `${s} has applied ${applied === 0 ? "no entry" : `the log up to entry ${applied}`}`
    ),
    ...Object.entries(clients).map(([c, { open, session, waiting }]) =>
      `${c} has ${open ? `session ${session}` : "no session"}`
      + (waiting.size === 0 ? "" : `, and waits for ${numbered("command", Table.keys(waiting))}`)
    ),
    ...messages.map((m) => m.type === "Request" && `The network still has ${entryName(world, m.request)}`)
  ]
}

const appliedIn = ({ after, before }: Run<KVWorld>): Applied | undefined => {
  const request = after.log[before.log.length]?.request
  if (request?.type !== "command") return undefined
  const first = 1
    + before.log.findIndex((entry, n) => isCopyOf(request, entry.request) && before.ghost.answers[n]!.status === "OK")
  return {
    name: entryName(after, request).replace(/^c/, "C"),
    operation: request.operation,
    twice: first === 0 ? undefined : `as entry ${first}, and again as entry ${after.log.length}`
  }
}

const MachinesAgree = ({ after }: Run<KVWorld>): Sentences =>
  Object.entries(after.servers).flatMap(([s, { applied, kv, snapshot }]) =>
    [{ name: "store", index: applied, kv }, { name: "snapshot", ...snapshot }].flatMap(({ index, kv: own, name }) =>
      canonical(own) === canonical(storeAt(after, index)) ? [] : [
        `The ${name} of ${s} at entry ${index} has ${contentsText(own)}`,
        `The log up to that entry gives ${contentsText(storeAt(after, index))}`
      ]
    )
  )

const ExpiryIsByLogTime = ({ after }: Run<KVWorld>): Sentences => {
  const { log } = after
  const sessions = Table.keys(storeAt(after, log.length).sessions)
  return [
    ...log.map(({ request }, n) => {
      const [id, exists] = [n + 1, sessions.includes(n + 1)]
      if (request.type !== "open" || exists === Alive(log, id, log.length)) return false
      const used = LogTime(log, LastUse(log, id, Math.max(id, log.length - 1)))
      return `Session ${id} ${exists ? "still exists" : "does not exist"} `
        + `at log time ${LogTime(log, log.length)}, although it was last used at time ${used}, `
        + `and its timeout is ${request.timeout}`
    }),
    ...sessions.map((id) => log[id - 1]?.request.type !== "open" && `Session ${id} exists, but entry ${id} opens none`)
  ]
}

const KeysEndByLogTime = ({ after: world }: Run<KVWorld>): Sentences => {
  const { log } = world
  const [before, after, { request }] = [storeAt(world, log.length - 1), storeAt(world, log.length), log.at(-1)!]
  const time = LogTime(log, log.length)
  return [
    ...Table.entries<string, number>(after.ends ?? Table.empty).map(([key, end]) =>
      valueOf(after.data, key) === null
        ? `${keyText(key)} is absent, but still has the deadline ${end}`
        : end < after.time && `${keyText(key)} still exists at log time ${after.time}, after its deadline ${end}`
    ),
    ...Table.keys(before.data).map((key) => {
      const end = expiryOf(before, key)
      const isOwn = request.type === "command" && keysOf(request.operation).includes(key)
      return valueOf(after.data, key) === null && !isOwn && time <= (end ?? Infinity)
        && `${keyText(key)} is gone at log time ${time}, although it ${
          end === undefined ? "has no TTL" : `lasts until time ${end}`
        }`
    })
  ]
}

export const storeExplainer: Explainer<KVWorld> = {
  state,
  sentence: storeSentence,
  effects: ({ action, after, before }) =>
    action !== "Decide" ? [] : [
      `The entry ${replyText(after.log.at(-1)!.request, after.ghost.answers.at(-1)!)}`,
      ...contentChanges(before.ghost.kv, after.ghost.kv)
    ],
  faults: {
    MachinesAgree,
    ExpiryIsByLogTime,
    KeysEndByLogTime,
    ReadingsGoOn: ({ after, before }) => [
      `Entry ${after.log.length} is stamped with time ${after.log.at(-1)!.time}, although `
      + listed(Object.entries(before.servers).map(([s, { kv }]) => `${s} knows log time ${kv.time}`))
    ],
    RefinesKV: (run) =>
      refinementFaults({
        history: statesOf(run).map(promised),
        applied: appliedIn(run),
        callerName: (c) => `client ${c}`
      })
  }
}
