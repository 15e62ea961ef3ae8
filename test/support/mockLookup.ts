/** Stands in for the DNS during one test. */
import dns from "node:dns"
import type { LookupAddress } from "node:dns"
import { isIP } from "node:net"
import type { LookupFunction } from "node:net"
import { onTestFinished, vi } from "vitest"

/** The loopback in both address families. */
export const twoAddresses: ReadonlyArray<string> = ["::ffff:127.0.0.1", "127.0.0.1"]

export interface MockLookup {
  /** Resolves when the first lookup has started. */
  readonly started: Promise<void>
  /** Ends the pending lookups with these addresses. Later lookups get them too. */
  readonly answer: (addresses: ReadonlyArray<string>) => void
  /** The pending lookups never end. */
  readonly lose: () => void
}

/** Each lookup of a name under `.test` waits for `answer`. */
export const mockLookup = (): MockLookup => {
  const real = dns.lookup as LookupFunction
  const pending: Array<() => void> = []
  const started = Promise.withResolvers<void>()
  let found: Array<LookupAddress> | undefined
  const lookup: LookupFunction = (host, options, done) => {
    if (!host.endsWith(".test")) return real(host, options, done)
    started.resolve()
    const reply = (): void => options.all ? done(null, found!) : done(null, found![0]!.address, found![0]!.family)
    if (found === undefined) pending.push(reply)
    else process.nextTick(reply)
  }
  const spy = vi.spyOn(dns, "lookup").mockImplementation(lookup as typeof dns.lookup)
  onTestFinished(() => spy.mockRestore())
  return {
    started: started.promise,
    lose: () => void pending.splice(0),
    answer: (addresses) => {
      found = addresses.map((address) => ({ address, family: isIP(address) }))
      for (const reply of pending.splice(0)) reply()
    }
  }
}
