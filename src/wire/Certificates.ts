/** TLS certificates, which identify a process to others that trust the same certificate authority. */
import { X509Certificate } from "node:crypto"
import type { PeerCertificate } from "node:tls"
import { isServerId } from "./ServerAddresses.ts"

/** PEM texts, all from the same certificate authority. */
export interface Certificates {
  /** The authority: whose certificates count. */
  readonly ca: string
  /** This process's own; a server's has its id for a name, as subject or among the alternatives. */
  readonly cert: string
  readonly key: string
}

/**
 * Why this certificate (DER) isn't the server's; `undefined`: it is. Its subject counts even if there are alternatives, which
 * may name the server's host for clients that look for that.
 */
export const otherThan = (id: string, certificate: Uint8Array): string | undefined => {
  const found = new X509Certificate(certificate)
  if (found.checkHost(id, { subject: "always" }) !== undefined) return undefined
  return `the certificate isn't ${id}'s: ${found.subject.replaceAll("\n", ", ")}`
}

/**
 * Whether the certificate has the id of some server as its common name or as an alternative name.
 * @internal The package's declarations must not need Node's types.
 */
export const namesServer = ({ subject, subjectaltname = "" }: PeerCertificate): boolean => {
  const alternatives = subjectaltname.split(", ").flatMap((name) => name.startsWith("DNS:") ? [name.slice(4)] : [])
  return [subject?.CN ?? [], alternatives].flat().some((name) => isServerId(name.toLowerCase()))
}
