/** The families that are declared in one file each, by the `layer` of their entries in spec/models.json. */
import type { ModelSpec } from "../table/Table.ts"
import { clocks } from "./ClocksFamily.ts"
import { controller } from "./ControllerFamily.ts"
import { digests } from "./DigestsFamily.ts"
import { epochs } from "./EpochsFamily.ts"
import type { Family } from "./Family.ts"
import { identity } from "./IdentityFamily.ts"
import { locks } from "./LocksFamily.ts"
import { logTime } from "./LogTimeFamily.ts"
import { reads } from "./ReadsFamily.ts"
import { saving } from "./SavingFamily.ts"
import { transactions } from "./TransactionsFamily.ts"
import { migrations, versions } from "./VersionsFamily.ts"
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
  reads,
  saving,
  transactions,
  versions,
  watch
}

export type FamilySpec = Extract<ModelSpec, { readonly layer: keyof typeof families }>

export const familyOf = (layer: FamilySpec["layer"]): Family<FamilySpec, unknown> =>
  families[layer] as unknown as Family<FamilySpec, unknown>
