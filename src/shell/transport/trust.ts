/** Whether the certificate of an established connection is still trusted after a change of `tls.ca`, and until when. */
import { X509Certificate } from "node:crypto"
import type { DetailedPeerCertificate } from "node:tls"
import { certificatesIn } from "./Tls.ts"

/** A certificate and then its presumed issuers, each as DER in base64. */
export type Chain = ReadonlyArray<string>

type Link = Partial<DetailedPeerCertificate>

/** Node links the issuers by name, without verifying them, and links a root to itself. */
const linksOf = (certificate: Link): ReadonlyArray<Link> => {
  const links = new Set([certificate])
  for (const { issuerCertificate } of links) if (issuerCertificate !== undefined) links.add(issuerCertificate)
  return [...links]
}

export const chainIn = (certificate: Link): Chain =>
  linksOf(certificate).flatMap(({ raw }) => raw?.toString("base64") ?? [])

/** The earliest expiry in a chain that TLS has just verified. TLS has not used an issuer that had already expired. */
export const expiryOf = (certificate: Link): number => {
  const [own, ...issuers] = linksOf(certificate).map(({ valid_to = "" }) => Date.parse(valid_to))
  return Math.min(own!, ...issuers.filter((expiry) => expiry > Date.now()))
}

export const isIssuedBy = (certificate: X509Certificate, issuer: X509Certificate): boolean =>
  certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey)

/** Whether signatures lead from the first certificate to a root among the authorities. */
const reachesRoot = (chain: Chain, authorities: ReadonlyArray<X509Certificate>): boolean => {
  const [own, ...others] = chain.map((text) => new X509Certificate(Buffer.from(text, "base64")))
  const issuers = [...authorities, ...others.filter(({ ca }) => ca)]
  const reached = new Set(own === undefined ? [] : [own])
  for (const one of reached) {
    if (authorities.includes(one) && one.issuer === one.subject) return true
    for (const issuer of issuers) if (!reached.has(issuer) && isIssuedBy(one, issuer)) reached.add(issuer)
  }
  return false
}

/**
 * Whether a chain that the authorities `before` have verified has no root in `after`. An authority that is renewed with
 * its key still counts.
 */
export const hasLostAuthority = (chain: Chain, before: string, after: string): boolean => {
  try {
    const authorities = certificatesIn(after)
    const isAnyRemoved = certificatesIn(before).some(({ raw }) => !authorities.some((one) => one.raw.equals(raw)))
    return isAnyRemoved && !reachesRoot(chain, authorities)
  } catch {
    // The other side connects again, and TLS decides.
    return true
  }
}
