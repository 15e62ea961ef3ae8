import type { Backups } from "./Backups.ts"
import type { Clients } from "./Clients.ts"
import type { ExpiryDelays } from "./ExpiryDelays.ts"
import type { HealthProbes } from "./HealthProbes.ts"
import type { Subscriber } from "./Subscriber.ts"
import type { SystemWorld } from "./SystemWorld.ts"
import type { Watchers } from "./Watchers.ts"
import type { Family, Workload } from "./Workload.ts"

/** The parts of a run. */
export interface Stage {
  readonly world: SystemWorld
  readonly clients: Clients
  /** Both are absent in a run without watchers. */
  readonly watchers?: Watchers
  readonly subscriber?: Subscriber
  readonly workload: Workload
  readonly backups: Backups
  readonly delays: ExpiryDelays
  readonly health: HealthProbes
  /** The keys of `setTtls`. */
  readonly probes: Array<Family>
}
