/** Links into the models of shards from version 0.11.0 and earlier, in which session ids began at 1. */
import type { Linked } from "./link.ts"

/** The models with the epoch 100. The models of old data have none. */
const modelWithEpoch = /^model shards-(?!controller|locked|reads-older)/m

const oldSessionId = /^(serve g\d+ shard \d+ c\d+|reply c\d+ shard \d+(?: session)?) (\d)\b/gm

/** The link with session ids above the model's epoch. */
export const withEpoch = (linked: Linked): Linked =>
  modelWithEpoch.test(linked.text) ? { ...linked, text: linked.text.replace(oldSessionId, "$1 10$2") } : linked
