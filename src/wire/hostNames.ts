/** What a connection to a host name adds: a DNS lookup, and perhaps several addresses. */
import dns from "node:dns"
import type { LookupFunction } from "node:net"

/**
 * Node's own lookup, for a socket's option `lookup`. It reports its start and its end. An IP address needs no lookup.
 */
export const observedLookup = (onChange: (isPending: boolean) => void): LookupFunction => (host, options, done) => {
  onChange(true)
  dns.lookup(host, options, (...result) => {
    onChange(false)
    done(...result)
  })
}

export const pendingLookupText = (host: string): string => `the DNS lookup of ${host} has not finished`

/**
 * If all addresses of a name fail, Node gives an `AggregateError` with one error for each, and no message of its own.
 */
export const networkErrorText = (error: Error): string =>
  error instanceof AggregateError ? error.errors.map(networkErrorText).join("; ") : error.message
