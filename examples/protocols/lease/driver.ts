/** Connects the actions of Lease.tla to the service, for `cover`. The environment variable BUG injects a bug. */
import type { Driver } from "lockstep/protocol"
import { bugs, LeaseService, Storage } from "./service.ts"
import type { Bug } from "./service.ts"
import type { Client } from "./twin.ts"

interface System {
  readonly leases: LeaseService
  readonly storage: Storage
  /** The driver acts as the clients, which remember their tokens. */
  readonly token: Record<Client, number>
}

export const driverWith = (bug?: Bug): Driver<System> => ({
  start: () => ({ leases: new LeaseService(bug), storage: new Storage(bug), token: { a: 0, b: 0 } }),
  actions: {
    Acquire: async ({ leases, token }, c: Client) => token[c] = await leases.acquire(c),
    Release: ({ leases, token }, c: Client) => leases.release(token[c]),
    Expire: ({ leases }) => leases.expire(),
    Write: ({ storage, token }, c: Client) => storage.write(c, token[c])
  },
  // The service does not reveal `issued`, so that variable is left out.
  observe: async ({ leases, storage, token }) => ({
    holder: await leases.holder() ?? null,
    token: { ...token },
    writes: await storage.tokens()
  }),
  refuses: ["Acquire", "Release", "Write"]
})

const wanted = process.env["BUG"]
const bug = bugs.find((name) => name === wanted)
if (wanted && bug === undefined) throw new Error(`BUG is "${wanted}": expected one of ${bugs.join(", ")}`)

export default driverWith(bug)
