/**
 * The leader's admin endpoints for membership changes (`POST /members`) and leadership transfer (`POST /transfer`). Any
 * other server replies with the leader's id.
 */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as HttpRouter from "effect/http/HttpRouter"
import * as HttpServerRequest from "effect/http/HttpServerRequest"
import * as HttpServerResponse from "effect/http/HttpServerResponse"
import { Members } from "../../raft/Server.ts"
import type { Configuration, ServerId } from "../../raft/Server.ts"
import { isServerId, placeOf, placeText, serverNameOf } from "../../wire/ServerAddresses.ts"
import type { ClusterFile } from "../ClusterFile.ts"
import type { Changed } from "../replica/MembershipStatus.ts"
import type { Replicated } from "../replica/Replica.ts"
import { awaitedSuccessors } from "../replica/successors.ts"

/** The reply to an admin request. `outdated`: the request was made for other members, and nothing was changed. */
export type Answered = Changed | { readonly type: "outdated"; readonly configuration: Configuration }

const Id = Schema.String.check(Schema.makeFilter((id) => isServerId(id) || "expected an id like s1"))
const Ids = Schema.Array(Id)

/** A request for a membership change, which lists all members. */
const MembersRequestSchema = Schema.Struct({
  voters: Ids,
  learners: Ids,
  /** The addresses of new members, in the format of `placeText`. */
  places: Schema.optionalKey(
    Schema.Record(
      Id,
      Schema.String.check(Schema.makeFilter((text) => placeOf(text) !== undefined || "expected a place"))
    )
  ),
  /** The expected current members. The check keeps concurrent administrators from undoing each other's changes. */
  from: Schema.optionalKey(Schema.Struct({ voters: Schema.Array(Ids), learners: Ids })),
  /** Skips the check that the servers which respond are a quorum afterwards. */
  force: Schema.optionalKey(Schema.Boolean)
})

const TransferSchema = Schema.Struct({ to: Schema.optionalKey(Id) })

const codes: Readonly<Record<Answered["type"], number>> = {
  done: 200,
  refused: 409,
  outdated: 409,
  notLeader: 421,
  unknown: 504
}

const sameAs = (a: Omit<Configuration, "places">, b: Omit<Configuration, "places">): boolean =>
  JSON.stringify([a.voters, a.learners]) === JSON.stringify([b.voters, b.learners])

/** Handles an admin request that changes something: decodes its body, and replies with the result of `handle`. */
const adminHandler = <A>(schema: Schema.Codec<A>, handle: (body: A) => Effect.Effect<Answered>) =>
  Effect.gen(function*() {
    const request = yield* HttpServerRequest.HttpServerRequest
    // A browser sends this content type for a web page only after a CORS preflight.
    if (request.headers["content-type"] !== "application/json")
      return { type: "refused", reason: "expected application/json" } as const
    return yield* Effect.matchEffect(HttpServerRequest.schemaBodyJson(schema), {
      onFailure: ({ message }) =>
        Effect.succeed<Answered>({ type: "refused", reason: `not an admin request: ${message.replace(/\s+/g, " ")}` }),
      onSuccess: handle
    })
  }).pipe(Effect.map((reply) => HttpServerResponse.jsonUnsafe(reply, { status: codes[reply.type] })))

export type Changing = Pick<Replicated<never, unknown>, "reconfigure" | "status" | "transfer">

/**
 * The replica's reply to each admin request. `addresses` come from the cluster file. `needsClients`: whether every
 * server needs a client address, as those of the store do.
 */
export const changesOf = (
  addresses: ClusterFile["addresses"],
  { reconfigure, status, transfer }: Changing,
  needsClients: boolean
) => {
  /**
   * The addresses of these servers. The cluster file has those of the initial members; after the first change, the log
   * has all of them.
   */
  const places = (
    ids: ReadonlyArray<ServerId>,
    { places: known = {} }: Configuration,
    requested: Readonly<Record<ServerId, string>>
  ) =>
    ids.flatMap((id) => {
      const first = addresses.get(serverNameOf(id))
      const place = requested[id] ?? known[id] ?? (first === undefined ? undefined : placeText(first))
      return place === undefined ? [] : [[id, place] as const]
    })
  return {
    members: ({ force, from, learners, places: requested = {}, voters }: typeof MembersRequestSchema.Type) =>
      Effect.flatMap(status, ({ configuration }): Effect.Effect<Answered> => {
        if (from !== undefined && !sameAs(configuration, from))
          return Effect.succeed({ type: "outdated", configuration })
        const ids = [...voters, ...learners]
        const found = places(ids, configuration, requested)
        const unaddressed = ids.find((id) => !found.some(([one]) => one === id))
        if (unaddressed !== undefined)
          return Effect.succeed({ type: "refused", reason: `the address of ${unaddressed} is unknown` })
        const [portless] = found.find(([, place]) => needsClients && placeOf(place)?.clients === undefined) ?? []
        if (portless !== undefined)
          return Effect.succeed({ type: "refused", reason: `${portless} needs an address for clients` })
        return reconfigure({ voters, learners, places: Object.fromEntries(found), guarded: force !== true })
      }),
    transfer: (to: ServerId | undefined) =>
      Effect.flatMap(status, (found): Effect.Effect<Changed> => {
        if (to !== undefined)
          return transfer(Members(found.configuration).findLast((id) => id === to || serverNameOf(id) === to) ?? to)
        const awaited = awaitedSuccessors(found)
        const reason = `every successor is replaying the log (${awaited.join(", ")}): retry later, or name one`
        return awaited.length === 0 ? transfer(undefined) : Effect.succeed({ type: "refused", reason })
      })
  }
}

/** `changesOf` as HTTP handlers. */
export const answersOf = (addresses: ClusterFile["addresses"], replica: Changing, needsClients = true) => {
  const { members, transfer } = changesOf(addresses, replica, needsClients)
  return {
    members: adminHandler(MembersRequestSchema, members),
    transfer: adminHandler(TransferSchema, ({ to }) => transfer(to))
  }
}

export const membersRoutes = (addresses: ClusterFile["addresses"], replica: Changing, needsClients: boolean) => {
  const { members, transfer } = answersOf(addresses, replica, needsClients)
  return Layer.mergeAll(HttpRouter.add("POST", "/members", members), HttpRouter.add("POST", "/transfer", transfer))
}
