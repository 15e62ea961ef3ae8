/**
 * The families that are declared in one file each, by the `layer` of their entries in spec/models.json.
 *
 * A family is the set of models of one specification. One file declares its bounds, first state, actions, properties,
 * constants, decoder and text. The explorer's model, TLC's module, the flags and the playground's view follow from that
 * file. `ControllerFamily.ts` is a short example. A new family takes these steps:
 *
 * 1. Write its actions and properties in TypeScript, under the names that they have in the specification.
 * 2. Add the schema of its entries to `check/models/table/Table.ts`, and a model to `spec/models.json`.
 * 3. Declare a `Family` (`Family.ts`), and add it to this file.
 * 4. Run `lockstep equal NAME --pin`.
 *
 * The models of `World.tla`, `OneOfTwo.tla`, `ReplicatedKV.tla`, `ShardedKV.tla` and `Disk.tla` are not in the
 * registry. Each has its own layer, which `check/models/compare/Layer.ts` selects.
 */
import type { ModelSpec } from "../table/Table.ts"
import { clocks } from "./ClocksFamily.ts"
import { controller } from "./ControllerFamily.ts"
import { digests } from "./DigestsFamily.ts"
import { epochs } from "./EpochsFamily.ts"
import type { Family } from "./Family.ts"
import { identity } from "./IdentityFamily.ts"
import { locks } from "./LocksFamily.ts"
import { logTime } from "./LogTimeFamily.ts"
import { origins } from "./OriginsFamily.ts"
import { reads } from "./ReadsFamily.ts"
import { rehearsals } from "./RehearsalsFamily.ts"
import { saving } from "./SavingFamily.ts"
import { transactions } from "./TransactionsFamily.ts"
import { migrations, versions } from "./VersionsFamily.ts"
import { watchedKeys } from "./WatchedKeysFamily.ts"
import { watch } from "./WatchFamily.ts"

const families = {
  clocks,
  controller,
  digests,
  epochs,
  identity,
  locks,
  "log-time": logTime,
  migrations,
  origins,
  reads,
  rehearsals,
  saving,
  transactions,
  versions,
  watch,
  "watched-keys": watchedKeys
}

export type FamilySpec = Extract<ModelSpec, { readonly layer: keyof typeof families }>

export const familyOf = (layer: FamilySpec["layer"]): Family<FamilySpec, unknown> =>
  families[layer] as unknown as Family<FamilySpec, unknown>
