/**
 * The certificates of a running server. An outgoing connection reads the fields when it is opened, and a listener
 * follows each renewal. Established connections are not affected.
 */
import type { SecureContextOptions, Server } from "node:tls"
import type { Certificates } from "../../wire/Certificates.ts"

export class RenewableCertificates implements Certificates {
  ca: string
  cert: string
  key: string
  readonly #listeners = new Set<() => void>()

  constructor({ ca, cert, key }: Certificates) {
    this.ca = ca
    this.cert = cert
    this.key = key
  }

  /** The caller has checked that the new certificates are usable. */
  renew({ ca, cert, key }: Certificates): void {
    Object.assign(this, { ca, cert, key })
    for (const listener of this.#listeners) listener()
  }

  /** Returns a function that removes the listener. */
  onRenewal(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }
}

/** Keeps a TLS listener's certificates current until the listener closes. */
export const followRenewals = <Listener extends Server>(
  listener: Listener,
  certificates: Certificates,
  optionsOf: (certificates: Certificates) => SecureContextOptions
): Listener =>
  certificates instanceof RenewableCertificates
    ? listener.once("close", certificates.onRenewal(() => listener.setSecureContext(optionsOf(certificates))))
    : listener
