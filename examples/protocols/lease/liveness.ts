/** Every lease ends. The bounds are guards here: `within` would cut off a held lease, and leave that undecided. */
import { each } from "lockstep/protocol"
import type { Protocol } from "lockstep/protocol"
import lease, { acquire, clients, write } from "./twin.ts"
import type { State } from "./twin.ts"

const liveness: Protocol<State> = {
  init: lease.init,
  actions: {
    ...lease.actions,
    Acquire: each(clients, (s, c) => s.issued < 3 && acquire(s, c)),
    Write: each(clients, (s, c) => s.writes.length < 3 && write(s, c))
  },
  leadsTo: { LeaseEnds: [(s) => s.holder !== null, (s) => s.holder === null] },
  fair: (action) => action === "Expire"
}

export default liveness
