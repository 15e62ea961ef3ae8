/**
 * Mutual TLS: each side shows a certificate of the cluster's authority, and the name in it, as subject or as an
 * alternative (SAN), is the server's id. So a server can't pass for another one.
 */
import * as Effect from "effect/Effect"
import { createPrivateKey, X509Certificate } from "node:crypto"
import * as tls from "node:tls"
import type { Certificates } from "../../wire/Certificates.ts"
import { TransportError } from "./TransportError.ts"

/** What both sides of a connection insist on. */
export const tlsOptions = ({ ca, cert, key }: Certificates) =>
  ({ ca, cert, key, minVersion: "TLSv1.3", rejectUnauthorized: true }) as const

/** The certificates of a PEM text. Throws if one cannot be parsed. */
export const certificatesIn = (pem: string): ReadonlyArray<X509Certificate> =>
  Array.from(
    pem.matchAll(/-----BEGIN ([A-Z0-9 ]*CERTIFICATE)-----[^-]*-----END \1-----/g),
    ([one]) => new X509Certificate(one)
  )

/** Fails with `certificate` if no connection could be made with these files. */
export const checkFiles = (files: Certificates): Effect.Effect<void, TransportError> =>
  Effect.try({
    try: () => {
      // OpenSSL takes an authority that it can't read for none at all.
      new X509Certificate(files.ca)
      tls.createSecureContext(tlsOptions(files))
      // A context also accepts an empty key, and a key of another algorithm.
      if (files.key === "" || !new X509Certificate(files.cert).checkPrivateKey(createPrivateKey(files.key))) {
        throw new Error("the key does not match the certificate")
      }
    },
    catch: (cause) => new TransportError({ kind: "certificate", message: `TLS files: ${reasonOf(cause)}` })
  })

/** One line for an error of a socket: OpenSSL's own are long. */
export const reasonOf = (cause: unknown): string => {
  const { code, message, reason } = cause as NodeJS.ErrnoException & { readonly reason?: string }
  return (reason ?? (message || code || String(cause))).split("\n")[0]!
}
