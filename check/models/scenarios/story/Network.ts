/**
 * The network of a scenario: messages in flight, lost messages and partitions. The specification keeps every message
 * for ever, so these faults only restrict which of its steps a run takes.
 */
import type { Message } from "../../../../src/raft/Message.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Cluster } from "../cluster/Cluster.ts"
import { known, nameOf, positionOf, Refused, ScriptError } from "./Script.ts"

/** One copy of a message in the network. */
export interface Flight {
  /** Unique along a run: a duplicate has an id of its own. */
  readonly id: number
  /** The index of the message in `sent`. */
  readonly position: number
  /** The `depth` of the moment at which the message was sent. */
  readonly sentAt: number
}

export interface Network {
  readonly inFlight: ReadonlyArray<Flight>
  readonly partition: ReadonlyArray<ReadonlyArray<ServerId>>
  /** The positions of the messages whose last copy was dropped. */
  readonly lost: ReadonlyArray<number>
  readonly nextId: number
}

/** A change of the network, with the copies that it added or removed. */
interface Change {
  readonly network: Network
  readonly flights: ReadonlyArray<Flight>
}

export interface Fault extends Change {
  readonly type: "drop" | "duplicate" | "partition" | "heal"
  /** The command in its canonical form. */
  readonly line: string
}

export const faultVerbs: ReadonlyArray<string> = ["drop", "duplicate", "partition", "heal"]

export const emptyNetwork: Network = { inFlight: [], partition: [], lost: [], nextId: 0 }

/** Adds a copy of each message at the positions from `first` up to, and without, `end`. */
export const send = (network: Network, first: number, end: number, sentAt: number): Change => {
  const { inFlight, nextId } = network
  const flights = Array.from({ length: end - first }, (_, n) => ({ id: nextId + n, position: first + n, sentAt }))
  if (flights.length === 0) return { network, flights }
  return { network: { ...network, inFlight: inFlight.concat(flights), nextId: nextId + flights.length }, flights }
}

/** Removes the oldest copy of a message. A message without a copy can still arrive again, as in the specification. */
export const receive = (network: Network, position: number): Change => {
  const at = network.inFlight.findIndex((flight) => flight.position === position)
  if (at < 0) return { network, flights: [] }
  return { network: { ...network, inFlight: network.inFlight.toSpliced(at, 1) }, flights: [network.inFlight[at]!] }
}

/** Why the network cannot deliver the message at this position. */
export const obstacle = ({ lost, partition }: Network, message: Message, position: number): string | undefined => {
  if (lost.includes(position)) return "the message was dropped"
  const isCut = partition.some((group) => group.includes(message.source) !== group.includes(message.dest))
  return isCut ? `a partition separates ${message.source} from ${message.dest}` : undefined
}

/** The messages meant by `drop all`, `drop from s1`, `drop to s2` or `drop s1->s2`; `undefined` for other words. */
const selection = (cluster: Cluster, words: string): ((message: Message) => boolean) | undefined => {
  const found = /^(?:all|from (\w+)|to (\w+)|(\w+)->(\w+))$/.exec(words)
  if (found === null) return undefined
  const [source, dest] = [found[1] ?? found[3], found[2] ?? found[4]].map((id) => id && known(cluster, id))
  return (message) => (source ?? message.source) === message.source && (dest ?? message.dest) === message.dest
}

const drop = (network: Network, cluster: Cluster, command: string): Fault => {
  const selects = selection(cluster, command.slice("drop ".length))
  const flights = selects === undefined
    ? receive(network, positionOf(cluster, command)).flights
    : network.inFlight.filter(({ position }) => selects(cluster.sent[position]!))
  if (flights.length === 0) throw new Refused(command, "no such message is in flight")
  const dropped = new Set(flights)
  const inFlight = network.inFlight.filter((flight) => !dropped.has(flight))
  const left = new Set(inFlight.map(({ position }) => position))
  const lost = network.lost.concat(flights.map(({ position }) => position).filter((position) => !left.has(position)))
  const line = selects === undefined ? `drop ${nameOf(cluster, flights[0]!.position)}` : command
  return { type: "drop", line, flights, network: { ...network, inFlight, lost } }
}

const duplicate = (network: Network, cluster: Cluster, command: string, depth: number): Fault => {
  const position = positionOf(cluster, command)
  if (network.lost.includes(position)) throw new Refused(command, "the message was dropped")
  const line = `duplicate ${nameOf(cluster, position)}`
  return { type: "duplicate", line, ...send(network, position, position + 1, depth) }
}

/** The servers that the command does not name form one more group. */
const partition = (network: Network, cluster: Cluster, command: string): Fault => {
  const named = command.slice("partition".length).split("|").map((group) => group.split(" ").filter(Boolean))
  if (named.some((group) => group.length === 0)) {
    throw new ScriptError(`expected "partition s1 s2 | s3 …", found "${command}"`)
  }
  const all = named.flat().map((id) => known(cluster, id))
  const twice = all.find((id, n) => all.indexOf(id) !== n)
  if (twice !== undefined) throw new ScriptError(`${twice} is named twice in "${command}"`)
  const groups = [...named, cluster.ids.filter((id) => !all.includes(id))]
    .filter((group) => group.length > 0)
    .map((group) => group.toSorted())
    .toSorted((a, b) => a[0]! < b[0]! ? -1 : 1)
  if (groups.length === 1) throw new Refused(command, "all servers are in one group")
  if (JSON.stringify(groups) === JSON.stringify(network.partition)) {
    throw new Refused(command, "the network is already partitioned in this way")
  }
  const line = `partition ${groups.map((group) => group.join(" ")).join(" | ")}`
  return { type: "partition", line, flights: [], network: { ...network, partition: groups } }
}

const heal = (network: Network, command: string): Fault => {
  if (command !== "heal") throw new ScriptError(`expected "heal", found "${command}"`)
  if (network.partition.length === 0) throw new Refused(command, "the network is not partitioned")
  return { type: "heal", line: command, flights: [], network: { ...network, partition: [] } }
}

/** The fault that a command injects at this depth; `undefined` if the command is no fault of the network. */
export const faultOf = (network: Network, cluster: Cluster, text: string, depth: number): Fault | undefined => {
  const words = text.split(/\s+/)
  const command = words.join(" ")
  switch (words[0]) {
    case "drop":
      return drop(network, cluster, command)
    case "duplicate":
      return duplicate(network, cluster, command, depth)
    case "partition":
      return partition(network, cluster, command)
    case "heal":
      return heal(network, command)
    default:
      return undefined
  }
}
