/** The faults after which EXEC may fail although no watched key has changed. */
import type { SystemWorld } from "./SystemWorld.ts"

/**
 * A text that changes with each restart, failover and migration, and when a connection ends over which a server forwards
 * requests.
 */
export const stabilityOf = (world: SystemWorld): string =>
  [
    ...[...world.logs.keys()].flatMap((log) =>
      world.statusesOf(log).map(({ id, role, term }) => `${log} ${id} ${term} ${role}`).toSorted()
    ),
    ...[...world.groups].map(([group, { config }]) => `${group} ${config.num}`),
    world.restores.length,
    world.sockets.endedForwardings
  ].join()
