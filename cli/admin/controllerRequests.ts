/**
 * Admin requests to the leader of the shard controller. A request is retried only if it is known to have had no effect,
 * so a lost reply never applies a change twice.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type { Config, Wish } from "../../src/shards/Configs.ts"
import type { ClusterFile } from "../../src/shell/ClusterFile.ts"
import { controllerName } from "../../src/shell/GroupMembership.ts"
import type { Outcome } from "../../src/shell/shards/ControllerRequests.ts"
import { badInput, Ending } from "../common/Ending.ts"
import { findServers, placeOfReply } from "./discovery.ts"
import { request } from "./adminHttp.ts"
import type { Question } from "./adminHttp.ts"
import { controllerReply } from "./adminReplies.ts"
import { refuseSplit } from "./separateLogs.ts"

/** Milliseconds to find a server that takes the question, between two attempts, and for the answer. */
const findingTime = 10_000
const pause = 250
const answerTime = 20_000

/** Asks whoever leads the controller. */
const askLeader = Effect.fnUntraced(
  function*(addresses: ClusterFile["addresses"], question: Question): Effect.fn.Return<Config, Ending> {
    if ([...addresses.values()].every(({ http }) => http === undefined))
      return yield* badInput("no server in the cluster file has an http address")
    const deadline = (yield* Clock.currentTimeMillis) + findingTime
    for (let trouble = "the controller has no leader";;) {
      const { leader, servers, split } = yield* findServers(addresses, controllerName)
      if (question.method === "POST") yield* refuseSplit(split)
      if (leader !== undefined) {
        const place = placeOfReply(leader.id, servers) ?? {}
        const outcome = yield* request(place, { ...question, patience: answerTime }, controllerReply).pipe(
          Effect.map(({ answer }) => answer),
          Effect.catch(({ isUnsent, message }) =>
            Effect.succeed<Outcome>({ type: isUnsent ? "notDone" : "unknown", reason: `${leader.id}: ${message}` })
          )
        )
        switch (outcome.type) {
          case "done":
            return outcome.config
          case "refused":
            return yield* badInput(outcome.reason)
          case "unknown":
            return yield* new Ending({
              ending: "undecided",
              message: `outcome unknown: ${outcome.reason}; lockstep admin config shows the latest configuration`
            })
          case "notLeader":
            trouble = `${leader.id} doesn't lead the controller any more`
            break
          case "notDone":
            trouble = outcome.reason
        }
      }
      if ((yield* Clock.currentTimeMillis) > deadline) return yield* badInput(`not done: ${trouble}`)
      yield* Effect.sleep(pause)
    }
  }
)

export const wishFor = (addresses: ClusterFile["addresses"], wish: Wish, force = false) =>
  askLeader(addresses, { method: "POST", path: "/wish", body: force ? { ...wish, force } : wish })

/** `undefined`: the latest. */
export const configOf = (addresses: ClusterFile["addresses"], num: number | undefined) =>
  askLeader(addresses, { method: "GET", path: num === undefined ? "/config" : `/config/${num}` })
