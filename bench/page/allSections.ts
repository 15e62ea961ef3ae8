/** The sections, in the order of the page. */
import { checks } from "./sections/checks.ts"
import { failover } from "./sections/failover.ts"
import { isolation } from "./sections/isolation.ts"
import { linearizability } from "./sections/linearizability.ts"
import { models } from "./sections/models.ts"
import { ownModels } from "../ownModel/section.ts"
import { pipelines } from "./sections/pipelines.ts"
import { protocols } from "./sections/protocols.ts"
import { replica } from "./sections/replica.ts"
import type { Section } from "./sections/Section.ts"
import { shards, transactions } from "./sections/sharded.ts"
import { reads, slowDisk, writes } from "./sections/store.ts"
import { watches } from "./sections/watches.ts"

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
  ...ownModels,
  isolation,
  checks
]
