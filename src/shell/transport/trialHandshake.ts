/** A TLS handshake in memory, which shows whether two servers with the same files could connect. */
import { duplexPair } from "node:stream"
import * as tls from "node:tls"
import type { Certificates } from "../../wire/Certificates.ts"
import { certificatesIn, reasonOf, tlsOptions } from "./Tls.ts"

export interface HandshakeFailure {
  /** Who cannot connect. With `peers`, a client still can, if it has suitable files of its own. */
  readonly excludes: "everyone" | "peers"
  readonly reason: string
}

/** Whether some chain can end in these authorities: at a root, or at a certificate that OpenSSL has marked as trusted. */
const hasTrustAnchor = (ca: string): boolean => {
  try {
    return ca.includes("BEGIN TRUSTED") || certificatesIn(ca).some(({ issuer, subject }) => issuer === subject)
  } catch {
    return false
  }
}

/** Node's text for a missing issuer advises the system's authorities, but a server trusts only `tls.ca`. */
const failureOf = (error: unknown, { ca }: Certificates): HandshakeFailure =>
  /UNABLE_TO_GET_ISSUER|UNABLE_TO_VERIFY_LEAF|SELF_SIGNED/.test((error as NodeJS.ErrnoException).code ?? "")
    ? {
      excludes: hasTrustAnchor(ca) ? "peers" : "everyone",
      reason:
        "the chain is incomplete: tls.ca must contain the root authority, and tls.cert or tls.ca each intermediate"
    }
    : { excludes: "everyone", reason: reasonOf(error) }

/** Resolves with `undefined` if the handshake succeeds, and never rejects. Names are not checked. */
export const trialHandshake = async (files: Certificates): Promise<HandshakeFailure | undefined> => {
  const [near, far] = duplexPair()
  try {
    const accepted = await new Promise<tls.TLSSocket>((resolve, reject) => {
      tls.createServer({ ...tlsOptions(files), requestCert: true, rejectUnauthorized: false })
        .on("secureConnection", (socket) => resolve(socket.on("error", reject)))
        .on("tlsClientError", reject)
        .emit("connection", far)
      tls.connect({ ...tlsOptions(files), socket: near, checkServerIdentity: () => undefined }).on("error", reject)
    })
    return accepted.authorized
      ? undefined
      : { excludes: "peers", reason: `peers refuse the connections of this server (${accepted.authorizationError})` }
  } catch (error) {
    return failureOf(error, files)
  } finally {
    // OpenSSL may still be writing to the streams in this turn.
    setImmediate(() => {
      near.destroy()
      far.destroy()
    })
  }
}
