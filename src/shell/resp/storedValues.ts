/** The reads of Redis commands, which see only stored keys. */
import * as Effect from "effect/Effect"
import type { KeyAccess } from "../../client/Gateway.ts"
import { hasEpochPrefix } from "../../kv/Epochs.ts"
import { lastingFrom } from "../../kv/expiringKeys.ts"

/**
 * `read`, except that an absent key with the prefix of epochs is absent. A read of expiry times never shows the epoch.
 */
export const readStored = (
  gateway: KeyAccess,
  ...[keys, timeoutMs, mode]: Parameters<KeyAccess["read"]>
): ReturnType<KeyAccess["read"]> =>
  mode === "ends" || !keys.some(hasEpochPrefix)
    ? gateway.read(keys, timeoutMs, mode)
    : Effect.map(gateway.read(keys, timeoutMs, "ends"), (texts) => texts.map((text) => text && lastingFrom(text).value))
