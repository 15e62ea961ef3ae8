/** The checks of a server's own certificates: when they expire, and why a peer would refuse them. */
import { X509Certificate } from "node:crypto"
import type { ServerId } from "../../raft/Server.ts"
import { dateOf, otherThan } from "../../wire/Certificates.ts"
import type { Certificates } from "../../wire/Certificates.ts"
import { serverNameOf } from "../../wire/ServerAddresses.ts"
import { certificatesIn } from "../transport/Tls.ts"
import { isIssuedBy } from "../transport/trust.ts"
import { error, warning } from "./Health.ts"
import type { Finding } from "./Health.ts"

/** The period in which a certificate is valid, in milliseconds since 1970. */
export interface Validity {
  readonly certificate: "server" | "authority"
  readonly from: number
  readonly to: number
}

export interface CertificateReport {
  /** The validity of the server's certificate, and of the authority above it that expires first. */
  readonly validities: ReadonlyArray<Validity>
  /** The reasons for which peers refuse the certificate at any time. */
  readonly defects: ReadonlyArray<string>
}

const byExpiry = (a: X509Certificate, b: X509Certificate): number => Date.parse(a.validTo) - Date.parse(b.validTo)

/** The certificate and its issuers, as far as they are known. Of a renewed authority, the later certificate counts. */
const chainOf = (
  certificate: X509Certificate,
  known: ReadonlyArray<X509Certificate>
): ReadonlyArray<X509Certificate> => {
  const issuers = isIssuedBy(certificate, certificate) ? [] : known.filter((one) => isIssuedBy(certificate, one))
  const issuer = issuers.toSorted(byExpiry).at(-1)
  return [certificate, ...issuer === undefined ? [] : chainOf(issuer, known.filter((other) => other !== issuer))]
}

/** The extended key usages that a server needs, and the effect of a missing one. */
const usages = [
  ["serverAuth", "1.3.6.1.5.5.7.3.1", "peers and clients cannot connect to this server"],
  ["clientAuth", "1.3.6.1.5.5.7.3.2", "peers refuse the connections of this server"]
] as const

const validityOf = (certificate: Validity["certificate"], { validFrom, validTo }: X509Certificate): Validity => {
  const [from, to] = [Date.parse(validFrom), Date.parse(validTo)]
  if (Number.isNaN(from) || Number.isNaN(to)) throw new Error(`the ${certificate}'s certificate has a malformed date`)
  return { certificate, from, to }
}

/** Throws if a certificate cannot be parsed. */
export const inspectCertificates = ({ ca, cert }: Certificates, id: ServerId): CertificateReport => {
  const own = new X509Certificate(cert)
  const authorities = certificatesIn(ca)
  const chain = chainOf(own, [...certificatesIn(cert).slice(1), ...authorities])
  const [authority] = chain.slice(1).toSorted(byExpiry)
  const isTrusted = chain.some(({ raw }) => authorities.some((one) => one.raw.equals(raw)))
  // Node calls the extended key usage `keyUsage`. A certificate without that extension has every usage.
  const missing = usages.filter(([, oid]) => own.keyUsage?.includes(oid) === false)
  return {
    validities: [validityOf("server", own), ...authority === undefined ? [] : [validityOf("authority", authority)]],
    defects: [
      ...missing.map(([name, , effect]) =>
        `the server's certificate lacks the extended key usage ${name}, so ${effect}`
      ),
      ...isTrusted ? [] : ["the server's certificate is not signed by an authority in tls.ca"],
      ...[otherThan(serverNameOf(id), own.raw) ?? []].flat()
    ]
  }
}

const dayMs = 24 * 60 * 60 * 1000

/** The warning starts 30 days before the expiry, or in the last fifth of a shorter life. Its text changes daily. */
export const expiryProblems = (validities: ReadonlyArray<Validity>, now: number): ReadonlyArray<Finding> =>
  validities.flatMap(({ certificate, from, to }) => {
    const subject = `the ${certificate}'s certificate`
    if (now > to)
      return [error("a certificate has expired", `${subject} expired at ${dateOf(to)}: new TLS connections fail`)]
    if (now < from)
      return [
        error(
          "a certificate is not valid yet",
          `${subject} is not valid before ${dateOf(from)}: new TLS connections fail`
        )
      ]
    if (to - now > Math.min(30 * dayMs, (to - from) / 5)) return []
    const days = Math.max(1, Math.ceil((to - now) / dayMs))
    return [
      warning(
        "a certificate expires soon",
        `${subject} expires within ${days} ${days === 1 ? "day" : "days"}, at ${dateOf(to)}`
      )
    ]
  })
