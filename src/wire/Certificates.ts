/** TLS certificates, which identify a process to others that trust the same certificate authority. */
import { X509Certificate } from "node:crypto"
import type { PeerCertificate } from "node:tls"
import { isServerId } from "./ServerAddresses.ts"

/** PEM texts, all from the same certificate authority. */
export interface Certificates {
  /** The certificate authority whose certificates are trusted. */
  readonly ca: string
  /** The certificate of this process. A server's certificate has its id as the subject or as an alternative name. */
  readonly cert: string
  readonly key: string
}

/**
 * Why this certificate (DER) is not the server's; `undefined` if it is. The subject counts even if there are
 * alternative names, which may name the server's host for clients that verify it.
 */
export const otherThan = (id: string, certificate: Uint8Array): string | undefined => {
  const found = new X509Certificate(certificate)
  if (found.checkHost(id, { subject: "always" }) !== undefined) return undefined
  return `the certificate does not name ${id}: ${found.subject.replaceAll("\n", ", ")}`
}

/**
 * Whether the certificate has the id of some server as its common name or as an alternative name.
 * @internal The package's declarations must not need Node's types.
 */
export const namesServer = ({ subject, subjectaltname = "" }: PeerCertificate): boolean => {
  const alternatives = subjectaltname.split(", ").flatMap((name) => name.startsWith("DNS:") ? [name.slice(4)] : [])
  return [subject?.CN ?? [], alternatives].flat().some((name) => isServerId(name.toLowerCase()))
}
