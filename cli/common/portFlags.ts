/** The flags for the address of a server that the cluster file may not list. */
import * as Flag from "effect/cli/Flag"
import type { Place } from "../../src/wire/ServerAddresses.ts"

const port = (name: keyof Place, what: string) =>
  Flag.String(name).pipe(Flag.withDescription(`HOST:PORT ${what}`), Flag.optional)
export const ports = {
  peers: port("peers", "for connections from other servers (default: as in the cluster file)"),
  clients: port("clients", "for client connections"),
  http: port("http", "of the admin and metrics endpoint")
}
