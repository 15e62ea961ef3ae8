/** Access control of the HTTP port, before routing: by the origin, the host name, the role and the cluster. */
import type { IncomingMessage } from "node:http"
import type { Http2ServerRequest } from "node:http2"
import { isIP } from "node:net"
import { hostname } from "node:os"
import type { ServerId } from "../../raft/Server.ts"
import { denial, roleForRoute, roleOf, unrestricted } from "../../wire/Authorization.ts"
import { clusterHeader, clusterMismatch, encodeName } from "../../wire/clusterName.ts"
import { serverNameOf } from "../../wire/ServerAddresses.ts"
import type { ClusterFile } from "../ClusterFile.ts"

export interface HttpPolicy {
  /** The host names that the server replies under, besides any IP address. */
  readonly hosts: ReadonlySet<string>
  readonly roles: boolean
  readonly cluster: string
}

/** A host name without its port, its brackets and its final dot. */
const normalized = (host: string): string => host.toLowerCase().replace(/^\[(.*)\](:\d*)?$|\.?(:\d*)?$/, "$1")

export const policyOf = (
  { addresses, cluster, httpHosts = [], roles = false }: ClusterFile,
  id: ServerId
): HttpPolicy => {
  const configured = [...addresses.values()].flatMap(({ listen = {}, ...reached }) =>
    [...Object.values(reached), ...Object.values(listen)].map(({ host }) => host)
  )
  return {
    hosts: new Set(["localhost", hostname(), serverNameOf(id), ...configured, ...httpHosts].map(normalized)),
    roles,
    cluster
  }
}

/** Browsers add these headers to the requests of a page, but not to those for an address that the user types. */
const isFromPage = ({ origin, referer, "sec-fetch-site": site = "none" }: IncomingMessage["headers"]): boolean =>
  origin !== undefined || referer !== undefined || site !== "none"

/** A page can point its own domain at this server (DNS rebinding). Its requests then have that domain as `Host`. */
const isKnown = (host: string, { hosts }: HttpPolicy): boolean => isIP(host) !== 0 || hosts.has(host)

/** Why the request is refused; `undefined`: it is served. */
export const refusalOf = (
  { headers, method, socket, url = "" }: IncomingMessage | Http2ServerRequest,
  policy: HttpPolicy
): { readonly reason: string; readonly kind?: "otherCluster" } | undefined => {
  if (isFromPage(headers)) return { reason: "requests from web pages are refused" }
  const route = `${method} ${url.split("?")[0]}`
  const needed = roleForRoute(route)
  if (needed === "none") return undefined
  const host = normalized(headers.host ?? "localhost")
  if (!isKnown(host, policy)) {
    return { reason: `unknown host name ${host}: use an address, or add the name to httpHosts in the cluster file` }
  }
  const denied = denial(policy.roles ? roleOf(socket) : unrestricted, needed, route)
  if (denied !== undefined) return { reason: denied }
  const reason = clusterMismatch(encodeName(policy.cluster), headers[clusterHeader])
  return reason === undefined ? undefined : { reason, kind: "otherCluster" }
}
