/**
 * The addresses of a server. A configuration in the log stores each server's addresses as a string, so a process that
 * has the log, or asks a server that has it, can find all servers.
 */
import { addressOf, textOf } from "./Address.ts"
import type { Address } from "./Address.ts"

/** The addresses of a server for its peers, its clients and its administrators. */
export interface Place {
  readonly peers: Address
  /** The servers of a user's machine have no client port. */
  readonly clients?: Address
  readonly http?: Address
}

/** Encodes the addresses as JSON. Equal addresses have equal texts. */
export const placeText = ({ clients, http, peers }: Place): string =>
  JSON.stringify({
    peers: textOf(peers),
    ...clients === undefined ? {} : { clients: textOf(clients) },
    ...http === undefined ? {} : { http: textOf(http) }
  })

const portIn = (fields: object, port: string): Address | undefined => {
  const text = (fields as Readonly<Record<string, unknown>>)[port]
  return typeof text === "string" ? addressOf(text) : undefined
}

/** Parses the result of `placeText`; `undefined` for any other text. */
export const placeOf = (text: string): Place | undefined => {
  let fields: unknown
  try {
    fields = JSON.parse(text)
  } catch {
    return undefined
  }
  if (typeof fields !== "object" || fields === null) return undefined
  const [peers, clients, http] = [portIn(fields, "peers"), portIn(fields, "clients"), portIn(fields, "http")]
  if (peers === undefined || (clients === undefined && "clients" in fields) || (http === undefined && "http" in fields))
    return undefined
  return { peers, ...clients === undefined ? {} : { clients }, ...http === undefined ? {} : { http } }
}

/** The address in use: the log's, or else the cluster file's. With `overrideAddresses`, the file comes first. */
export const addressInUse = (
  inLog: Address | undefined,
  inFile: Address | undefined,
  overrideAddresses: boolean
): Address | undefined => overrideAddresses ? inFile ?? inLog : inLog ?? inFile

/**
 * The server name of an id: `s2.3` is the third disk of `s2`. Certificates and cluster files name servers. The log
 * names disks, because the Raft core treats a server with a new disk as a different server.
 */
export const serverNameOf = (id: string): string => id.replace(/\..*$/, "")

/** Which of its server's disks an id names: 1 for `s2`. */
export const diskOf = (id: string): number => Number(/\.(\d+)$/.exec(id)?.[1] ?? 1)

/** Whether the text is the id of a server, or of one of its later disks. */
export const isServerId = (text: string): boolean => /^s[1-9][0-9]*(\.[1-9][0-9]*)?$/.test(text)
