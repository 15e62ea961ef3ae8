/** The reads of Redis commands, which see only stored keys. */
import * as Effect from "effect/Effect"
import type { KeyAccess } from "../../client/Gateway.ts"
import { hasEpochPrefix } from "../../kv/Epochs.ts"
import { lastingFrom } from "../../kv/expiringKeys.ts"

/**
 * `look`, except that an absent key with the prefix of epochs is absent. A read of expiry times never shows the epoch.
 */
export const lookStored = (
  gateway: KeyAccess,
  ...[keys, timeoutMs, mode]: Parameters<KeyAccess["look"]>
): ReturnType<KeyAccess["look"]> =>
  mode === "ends" || !keys.some(hasEpochPrefix)
    ? gateway.look(keys, timeoutMs, mode)
    : Effect.map(gateway.look(keys, timeoutMs, "ends"), (texts) => texts.map((text) => text && lastingFrom(text).value))
