/**
 * The controller's records of which log owns each tenure (`src/shards/GroupIdentity.ts`). A join creates the record
 * without an owner before it writes its configuration. A tenure without a record was therefore begun by an earlier
 * version, and only a log of that time can claim it.
 */
import * as Effect from "effect/Effect"
import type { Clerk, ClerkError } from "../../client/Clerk.ts"
import type { GroupId } from "../../shards/Configs.ts"
import { Claim } from "../../shards/GroupIdentity.ts"
import type { Identity } from "../../shards/GroupIdentity.ts"

/** The tenure of a group that begins with configuration `num`. */
export interface Tenure {
  readonly group: GroupId
  readonly num: number
}

export interface TenureClaim extends Tenure {
  readonly identity: Identity
  /** See `LogIdentity`. */
  readonly inherited: boolean
}

/**
 * The reply to a claim. `unlisted`: the controller does not know the sender as a server of the group. Its log would get
 * no shard, so its claim does not count.
 */
export type Owner = Identity | "unlisted"

/** The owner of a tenure without a record. No log has this identity. */
const unrecorded: Identity = 0

/** The value of a record without an owner. */
const vacant = ""

const keyOf = ({ group, num }: Tenure): string => `tenure ${group} ${num}`

type Store = Pick<Clerk, "execute">

export const openTenure = (store: Store, tenure: Tenure): Effect.Effect<void, ClerkError> =>
  Effect.asVoid(store.execute({ op: "cas", key: keyOf(tenure), from: null, to: vacant }))

/** The tenure's owner after the claim. */
export const claimTenure = Effect.fnUntraced(function*(
  store: Store,
  claim: TenureClaim
): Effect.fn.Return<Identity, ClerkError> {
  const key = keyOf(claim)
  for (;;) {
    const from = (yield* store.execute({ op: "get", key })) as string | null
    if (from === null && !claim.inherited) return unrecorded
    const before = from === null || from === vacant ? null : Number(from)
    const owner = Claim(before, claim.identity)
    if (owner === before || (yield* store.execute({ op: "cas", key, from, to: `${owner}` })) === true) return owner
  }
})
