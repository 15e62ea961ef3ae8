/** The clerk of `lockstep/clerk`. It is separate from Clerk.ts so that servers and commands do not load `Stream`. */
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import { makeClerk } from "./Clerk.ts"
import type { Clerk, ClerkOptions, Unavailable } from "./Clerk.ts"
import type { WatchUpdate } from "./PrefixView.ts"
import { prefixWatches } from "./PrefixWatch.ts"
import type { WatchOptions } from "./PrefixWatch.ts"
import type { Servers } from "./Servers.ts"

export interface WatchingClerk extends Clerk {
  /** The keys that begin with `prefix`, sorted, with their values. The read of each shard is linearizable. */
  readonly list: (prefix: string) => Effect.Effect<Map<string, string>, Unavailable>
  /**
   * The listing, and then an update whenever it has changed. Only the first listing can time out; afterwards the
   * stream reconnects for as long as it runs, and fails only after a rebuild with another sharding or, without the
   * option `cluster`, another name. A slow consumer gets merged changes.
   */
  readonly watch: (prefix: string, options?: WatchOptions) => Stream.Stream<WatchUpdate, Unavailable>
}

export const makeWatchingClerk = (options?: ClerkOptions): Effect.Effect<WatchingClerk, never, Servers> =>
  Effect.zipWith(makeClerk(options), prefixWatches(options), (clerk, { list, open }) => ({
    ...clerk,
    list,
    watch: (prefix, watchOptions) => Stream.unwrap(Effect.map(open(prefix, watchOptions), Stream.fromEffectRepeat))
  }))
