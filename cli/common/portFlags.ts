/** The flags for the address of a server that the cluster file may not list. */
import * as Flag from "effect/cli/Flag"
import type { Place } from "../../src/wire/ServerAddresses.ts"

const port = (name: keyof Place, what: string) => Flag.String(name).pipe(Flag.withDescription(`where ${what}, HOST:PORT`), Flag.optional)
export const ports = {
  peers: port("peers", "the other servers reach it (default: as in the cluster file)"),
  clients: port("clients", "clients reach it"),
  http: port("http", "it is looked after")
}
