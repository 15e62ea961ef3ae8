/**
 * `GET /backup` streams the state of an unsharded server as a file for `lockstep restore`. In a sharded cluster,
 * further routes tell the group leaders when to capture their state (`ConsistentCut.ts`), and each state is one file.
 */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import * as HttpRouter from "effect/http/HttpRouter"
import * as HttpServerRequest from "effect/http/HttpServerRequest"
import * as HttpServerResponse from "effect/http/HttpServerResponse"
import type { Machine } from "../../raft/Machine.ts"
import { backupOf, epochField, piecesOf } from "../backup/BackupFile.ts"
import type { BackupMetadata, Restorable } from "../backup/BackupFile.ts"
import { quorumLossHint } from "../identity/Verdict.ts"
import { backupState } from "../replica/survivorState.ts"
import type { Pending } from "./AwaitingAdmission.ts"
import { ShardedGroups } from "./ShardedGroups.ts"

const noReplica = `has no data yet, or has rejected its data directory. ${quorumLossHint}\n`

/** A special backup id, which selects the state after the server's whole log of a group. No quorum is needed. */
export const ownLog = "log"

/** The response has begun by then, so only the log can give the reason. */
const logFailure = (cause: Cause.Cause<never>): Effect.Effect<void> =>
  Cause.hasInterruptsOnly(cause)
    ? Effect.void
    : Effect.logWarning(`a backup failed: ${Cause.prettyErrors(cause)[0]?.message}`)

/** `GET /backup`. */
export const backupRoute = <State extends Restorable>(
  replica: Pick<Pending<State, never, unknown, never>, "kept" | "read" | "status">,
  machine: Pick<Machine<State, never, unknown>, "piecesOf">,
  names: Pick<BackupMetadata, "cluster" | "machine">
) =>
  HttpRouter.add(
    "GET",
    "/backup",
    Effect.gen(function*() {
      const { kept, read, status } = replica
      if (kept === undefined || read === undefined) return HttpServerResponse.text(noReplica, { status: 503 })
      const { index, isUnconfirmed, lastTerm, state, term } = yield* backupState({ kept, read, status })
      // A server with an empty log also has a state, which needs the index of an entry.
      const about: BackupMetadata = {
        ...names,
        index: Math.max(index, 1),
        term,
        date: new Date().toISOString(),
        ...epochField(state),
        ...isUnconfirmed ? { unconfirmed: true } : {},
        ...lastTerm === undefined ? {} : { lastTerm }
      }
      return HttpServerResponse.stream(Stream.tapCause(backupOf(piecesOf(machine, state), about), logFailure), {
        contentType: "application/octet-stream"
      })
    })
  )

/** The request that `lockstep admin backup` sends to group leaders at each step of a consistent cut. */
export interface CutRequest {
  /** The id of the backup. */
  readonly id: string
  readonly groups: ReadonlyArray<string>
}

const CutRequestSchema: Schema.Codec<CutRequest> = Schema.Struct({
  id: Schema.String,
  groups: Schema.Array(Schema.String)
})

const stepResponse = (failure: string | undefined) =>
  HttpServerResponse.jsonUnsafe(failure === undefined ? { done: true } : { done: false, reason: failure }, {
    status: failure === undefined ? 200 : 409
  })

export const momentRoutes = (cluster: string) =>
  Layer.unwrap(ShardedGroups.useSync(({ moments, sharing: { hashTags, shards }, wholeLogs }) => {
    const step = (name: "hold" | "take" | "release") =>
      HttpRouter.add(
        "POST",
        `/backup/${name}`,
        Effect.gen(function*() {
          const request = yield* HttpServerRequest.HttpServerRequest
          // A browser sends this content type for a web page only after a CORS preflight.
          if (request.headers["content-type"] !== "application/json") return stepResponse("expected application/json")
          const { groups, id } = yield* HttpServerRequest.schemaBodyJson(CutRequestSchema)
          return stepResponse(yield* moments[name](id, groups))
        }).pipe(Effect.catch(() => Effect.succeed(stepResponse("expected an id and groups"))))
      )
    const state = HttpRouter.add(
      "GET",
      "/backup/:id/:group",
      Effect.gen(function*() {
        const { group, id } = yield* HttpRouter.params
        const taken = id === ownLog ? yield* wholeLogs.get(group!) ?? Effect.undefined : moments.hand(id!, group!)
        if (taken === undefined) return HttpServerResponse.text("there is no such backup any more\n", { status: 404 })
        const { index, pieces, ...rest } = taken
        const about: BackupMetadata = {
          cluster,
          index: Math.max(index, 1),
          ...rest,
          date: new Date().toISOString(),
          shards,
          ...id === ownLog ? { unconfirmed: true } : {},
          ...hashTags === true ? { hashTags } : {}
        }
        return HttpServerResponse.stream(backupOf(pieces, about), { contentType: "application/octet-stream" })
      })
    )
    return Layer.mergeAll(step("hold"), step("take"), step("release"), state)
  }))
