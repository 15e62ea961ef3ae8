/** TLS certificates, which identify a process to others that trust the same certificate authority. */
import { X509Certificate } from "node:crypto"
import type { DetailedPeerCertificate, PeerCertificate, TLSSocket } from "node:tls"
import { isServerId } from "./ServerAddresses.ts"

/** PEM texts, all from the same certificate authority. */
export interface Certificates {
  /** The certificate authority whose certificates are trusted. */
  readonly ca: string
  /** The certificate of this process. A server's certificate has its id as the subject or as an alternative name. */
  readonly cert: string
  readonly key: string
  /**
   * Closes a connection once its authority is removed. `verifiedBy`: the `ca` of its handshake. Absent: `ca` is constant.
   * @internal The package's declarations must not need Node's types.
   */
  readonly supervise?: (socket: TLSSocket, verifiedBy: string) => void
}

/** A server writes, so a certificate with the role `read-only` is a user's, whatever its name. */
const isReadOnly = ({ subject }: Partial<PeerCertificate>): boolean => [subject?.OU].flat().includes("read-only")

const readOnlyText = "the certificate has OU=read-only, so it is no server's"

/** An empty subject is `undefined` or `""`, depending on the release of Node. */
const namesIn = ({ subject, subjectAltName }: Partial<X509Certificate>): string =>
  subject?.replaceAll("\n", ", ") || subjectAltName || "no name"

/**
 * The certificate of a connection's other side, in which any field may be absent. An error closes the connection.
 * @internal The package's declarations must not need Node's types.
 */
export const peerCertificateOf = (socket: TLSSocket, withIssuers = false): Partial<DetailedPeerCertificate> => {
  try {
    // Despite its type, the result is `null` after a close.
    return socket.getPeerCertificate(withIssuers) ?? {}
  } catch {
    socket.destroy()
    return {}
  }
}

/**
 * Why this certificate (DER) is not the server's; `undefined` if it is. The subject counts even if there are
 * alternative names, which may name the server's host for clients that verify it. This function never throws, because
 * an exception in a socket's listener would end the process.
 */
export const otherThan = (id: string, certificate: Uint8Array | undefined): string | undefined => {
  try {
    const found = new X509Certificate(certificate ?? "")
    if (found.checkHost(id, { subject: "always" }) === undefined) {
      return `the certificate does not name ${id}: ${namesIn(found)}`
    }
    return isReadOnly(found.toLegacyObject()) ? `${readOnlyText}: ${namesIn(found)}` : undefined
  } catch (error) {
    return `the certificate does not name ${id}: it cannot be read (${(error as Error).message})`
  }
}

/** A time in a certificate, which has whole seconds. */
export const dateOf = (time: number): string => new Date(time).toISOString().replace(".000", "")

/** Adds the expiry of a client's own certificate to a refusal, which gives no cause; `undefined`: it has not expired. */
export const refusalByExpiry = ({ cert }: Certificates, refusal: string): string | undefined => {
  try {
    const own = new X509Certificate(cert)
    const expiry = Date.parse(own.validTo)
    return Date.now() >= expiry
      ? `${refusal}: the client's certificate (${namesIn(own)}) expired at ${dateOf(expiry)}`
      : undefined
  } catch {
    // TLS accepts an empty text as no certificate.
    return undefined
  }
}

/**
 * Whether the certificate has the id of some server as its common name or as an alternative name, and is not read-only.
 * @internal The package's declarations must not need Node's types.
 */
export const namesServer = (certificate: Partial<PeerCertificate>): boolean => {
  if (isReadOnly(certificate)) return false
  const { subject, subjectaltname } = certificate
  const alternatives = (subjectaltname ?? "").split(", ").flatMap((name) =>
    name.startsWith("DNS:") ? [name.slice(4)] : []
  )
  return [subject?.CN ?? [], alternatives].flat().some((name) => isServerId(name.toLowerCase()))
}

/**
 * Why this certificate is no server's; `undefined` if it is one.
 * @internal The package's declarations must not need Node's types.
 */
export const otherThanServer = (certificate: Partial<PeerCertificate>): string | undefined => {
  if (namesServer(certificate)) return undefined
  const reason = isReadOnly(certificate) ? readOnlyText : "the certificate names no server id, such as s1"
  return `${reason}: CN=${certificate.subject?.CN ?? ""}`
}
