/** The sections, in the order of the page. */
import { checks } from "./checks.ts"
import { failover } from "./failover.ts"
import { isolation } from "./isolation.ts"
import { linearizability } from "./linearizability.ts"
import { models } from "./models.ts"
import { ownModel } from "./ownModel.ts"
import { pipelines } from "./pipelines.ts"
import { protocols } from "./protocols.ts"
import { replica } from "./replica.ts"
import type { Section } from "./Section.ts"
import { shards, transactions } from "./sharded.ts"
import { reads, slowDisk, writes } from "./store.ts"
import { watches } from "./watches.ts"

export const sections: ReadonlyArray<Section> = [
  writes,
  slowDisk,
  pipelines,
  reads,
  watches,
  transactions,
  shards,
  failover,
  replica,
  models,
  protocols,
  linearizability,
  ownModel,
  isolation,
  checks
]
