/** How a caller and a server compare the names of their clusters. A caller without a name, such as `curl`, passes. */
import { Buffer } from "node:buffer"

/** The HTTP header in which `lockstep admin` names its cluster. */
export const clusterHeader = "lockstep-cluster"

/** A name as a header or a field of `INFO`. */
export const encodeName = (cluster: string): string => encodeURIComponent(cluster.toWellFormed())

const decodeName = (encoded: string): string =>
  encoded.replace(/(%[\dA-F]{2})+/gi, (bytes) => Buffer.from(bytes.replaceAll("%", ""), "hex").toString())

/** Why a caller must not use a server, given their encoded names; `undefined`: it may. */
export const clusterMismatch = (ofServer: unknown, ofCaller: unknown): string | undefined => {
  if (typeof ofServer !== "string" || typeof ofCaller !== "string") return undefined
  const [found, expected] = [ofServer, ofCaller].map((name) => JSON.stringify(decodeName(name)))
  return found === expected ? undefined : `the server belongs to cluster ${found}, not to ${expected}`
}
