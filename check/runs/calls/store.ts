/** Random executions of the key-value store, its client, its log time and a watch. */
import * as Client from "../../../src/kv/Client.ts"
import * as Epochs from "../../../src/kv/Epochs.ts"
import * as LogTime from "../../../src/kv/LogTime.ts"
import { given, keysOf } from "../../../src/kv/Map.ts"
import * as Sessions from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import * as Watch from "../../../src/shards/Watch.ts"
import { setOf } from "../../models/proof/concrete/index.ts"
import type { Value } from "../../models/proof/concrete/index.ts"
import { unixMs } from "./Draw.ts"
import type { Draw } from "./Draw.ts"
import { anyEpoch, anyKey, operationFor, requestFor, timeFor } from "./requests.ts"
import { optional, plain, rulesOf } from "./Rules.ts"
import type { Caller, Scope } from "./Rules.ts"
import { dataValue, kvValue, storeConstants, tableValue } from "./storeValues.ts"

const scope: Scope = { module: "Client", constants: storeConstants }

const store = (kv: object): Value => kvValue(kv as Sessions.KV)
const applied = (a: Sessions.Applied): Value => ({ ...a, kv: kvValue(a.kv) })

export const runStore = (caller: Caller, draw: Draw): void => {
  const rules = rulesOf(
    caller,
    scope,
    { ...Sessions, ...Epochs, given, keysOf },
    {
      apply: [[store, plain, plain], applied],
      Execute: [[store, plain], applied],
      Reading: [[store, plain], plain],
      BeginEpoch: [[store, plain, plain], store],
      epochAt: [[plain], plain],
      readValue: [[store, plain], plain],
      given: [[dataValue, plain], setOf],
      keysOf: [[plain], setOf]
    }
  )
  let kv = Sessions.InitKV
  for (let index = 1; index <= 60; index++) {
    if (draw.percent(4)) kv = rules.BeginEpoch(kv, index, draw.of([anyEpoch(draw), rules.epochAt(timeFor(draw, kv))]))
    const request = requestFor(draw, kv, Table.keys(kv.sessions))
    if (request.type === "command" && draw.percent(20)) {
      rules.Execute(kv, request)
      rules.Reading(kv, draw.below(1000))
      rules.readValue(kv, anyKey(draw))
      rules.given(kv.data, request.operation)
      rules.keysOf(request.operation)
    }
    kv = rules.apply(kv, index, { time: timeFor(draw, kv), request }).kv
  }
}

const client = (c: Client.Client<unknown>): Value => ({ ...c, waiting: tableValue(c.waiting) })

export const runClient = (caller: Caller, draw: Draw): void => {
  const rules = rulesOf(caller, scope, Client, {
    Invoke: [[client, plain], optional(client)],
    Hear: [[client, plain], optional(client)],
    outstanding: [[client], setOf],
    commandOf: [[client, plain], plain]
  })
  let c = Client.InitClient
  for (let n = 0; n < 25; n++) {
    const status = draw.of(["OPENED", "OPENED", "OK", "OK", "STALE", "SESSION_EXPIRED"] as const)
    c = rules.Hear(c, { status, session: draw.near(c.session), seq: draw.near(c.seq), response: "x" }) ?? c
    c = rules.Invoke(c, operationFor(draw, Sessions.InitKV)) ?? c
    const waiting = rules.outstanding(c)
    if (waiting.length > 0) rules.commandOf(c, draw.of(waiting))
  }
}

export const runLogTime = (caller: Caller, draw: Draw): void => {
  const rules = rulesOf(caller, { module: "LogTime", constants: {} }, LogTime, {
    Reset: [[plain, plain], plain],
    Anchored: [[plain, plain, plain, plain, plain], plain],
    ReadingAt: [[plain, plain], plain],
    MayStamp: [[plain, plain], plain],
    Carried: [[plain, plain], plain],
    Pulses: [[plain, plain, plain, plain], plain]
  })
  let clock = unixMs
  let anchor = rules.Reset(draw.of([0, unixMs]), clock)
  for (let term = 1; term <= 6; term++) {
    clock += draw.between(-1000, 5000)
    const reading = rules.ReadingAt(anchor, clock)
    const entry = { term: draw.near(term), type: draw.of(["command", "noop", "configuration"] as const) }
    rules.MayStamp(term, entry.term)
    rules.Carried(reading, draw.between(-1000, 1000))
    rules.Pulses(draw.list(3, () => ({ expiry: draw.near(reading) })), draw.near(reading - 1000), reading, 1000)
    anchor = rules.Anchored(anchor, entry, term, draw.near(reading), clock)
  }
}

const sighting = ({ content = null, index }: Watch.Sighting<unknown>): Value => plain({ index, content })

export const runWatch = (caller: Caller, draw: Draw): void => {
  const rules = rulesOf(caller, { module: "Watch", constants: {} }, Watch, {
    Open: [[plain, sighting], plain],
    Continue: [[plain, sighting], plain],
    Survives: [[plain, plain], plain]
  })
  for (let index = 1; index <= 3; index++) {
    const seen = { index: draw.near(index), content: draw.of(["x", undefined]) }
    rules.Open(index, seen)
    rules.Continue(index, seen)
    rules.Survives(draw.near(5000), 5000)
  }
}
