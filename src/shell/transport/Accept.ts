/**
 * The way from all peers: one listener, and what has come through it. This side says welcome, answers notes, and says
 * now and then that it is there. Nothing that comes in can do more harm than lose its own connection.
 */
import * as Effect from "effect/Effect"
import * as Schedule from "effect/Schedule"
import type * as Scope from "effect/Scope"
import * as net from "node:net"
import * as tls from "node:tls"
import type { ServerId } from "../../raft/Server.ts"
import { textOf } from "../../wire/Address.ts"
import type { Address } from "../../wire/Address.ts"
import { isServerId, serverNameOf } from "../../wire/ServerAddresses.ts"
import { Budget } from "../Budget.ts"
import { Standing } from "../identity/IdentityService.ts"
import type { Parcel } from "../Transport.ts"
import { Acknowledgements } from "./Acknowledgements.ts"
import { failedHandshakes } from "./failedHandshakes.ts"
import { frame, FrameSplitter, longestFrame } from "./Frames.ts"
import {
  decodeHello,
  encodeRefusal,
  encodeWelcome,
  type Hello,
  type Identity,
  longestHello,
  meet,
  pulseInterval,
  quote,
  refusal,
  silenceLimit
} from "./Handshake.ts"
import { ConnectionPool } from "./ConnectionPool.ts"
import { isControlFrame, decodeControlFrame } from "./ControlFrames.ts"
import { isPriorityFrame } from "./PriorityFrames.ts"
import type { PriorityChannel, PriorityChannels } from "./PriorityFrames.ts"
import { decodeParcels, type Way } from "./Parcels.ts"
import { isFragment, Reassembler } from "./Fragments.ts"
import type { Inbox } from "./Inboxes.ts"
import { peerAccount } from "./peerAccount.ts"
import { Beginning, votersLifetimeMs } from "./Peers.ts"
import type { PeerDirectory, Refusal } from "./Peers.ts"
import { followRenewals } from "./RenewableCertificates.ts"
import { makeReports } from "./Reports.ts"
import { otherThan, peerCertificateOf } from "../../wire/Certificates.ts"
import type { Certificates } from "../../wire/Certificates.ts"
import { startTask, taskRunner } from "../../wire/Tasks.ts"
import { reasonOf, tlsOptions } from "./Tls.ts"
import { TransportError } from "./TransportError.ts"

export interface Incoming {
  readonly messages: number
  readonly bytes: number
}

export interface Acceptor {
  readonly counts: (peer: ServerId) => Incoming
  /** Ends the connections of those who wouldn't be let in any more: they call again, and learn why. */
  readonly review: () => void
}

const defaultMaxPending = 256
const pulse = frame("")
/** Said for each part. */
const taken = frame("+")

/** Listens until the scope closes. Fails with `inUse` or `listen`. */
export const accept = Effect.fnUntraced(function*(
  { called, deliver, files, left, letters, listen, maxPending = defaultMaxPending, notes, peers, self }: {
    readonly self: () => Identity
    readonly peers: PeerDirectory
    /** This one has been let in, or isn't connected any more. */
    readonly called: (hello: Hello) => void
    readonly left: (peer: ServerId) => void
    readonly deliver: (parcel: Parcel) => void
    readonly letters: Inbox
    readonly notes: PriorityChannels
    readonly listen: Address
    /** The maximum number of connections that have not completed the handshake. */
    readonly maxPending: number | undefined
    /** Absent: no TLS. */
    readonly files: Certificates | undefined
  }
): Effect.fn.Return<Acceptor, TransportError, Scope.Scope | Standing> {
  const reports = yield* makeReports
  const standing = yield* Standing
  const budget = yield* Budget
  const run = yield* taskRunner("handshake with a peer")
  const { id: own } = self()
  const acknowledgements = new Acknowledgements()
  const sockets = new Set<net.Socket>()
  /** The connection of each peer, and what it said first; and the starts of it that are known: the latest, and the one before. */
  const current = new Map<ServerId, { readonly socket: net.Socket; readonly hello: Hello; isTold: boolean }>()
  const starts = new Map<ServerId, { readonly latest: string; readonly before: string | undefined }>()
  /** Connections on which parts have come since the last pulse. */
  const busy = new Set<net.Socket>()
  const counts = new Map<ServerId, { messages: number; bytes: number }>()
  const countsOf = (peer: ServerId) => {
    const known = counts.get(peer) ?? { messages: 0, bytes: 0 }
    counts.set(peer, known)
    return known
  }

  const connected = (socket: net.Socket): void => {
    const address = socket.remoteAddress ?? "an unknown address"
    const splitter = new FrameSplitter(longestHello)
    const joiner = new Reassembler()
    const account = peerAccount(budget)
    let way: Way | undefined
    let line: PriorityChannel | undefined
    let expiry: NodeJS.Timeout | undefined
    /** Dropped or refused: what else comes isn't heard. */
    let over = false
    /** Who it is, is being written down: nothing comes before the welcome. */
    let meeting = false
    socket.setNoDelay(true)
    socket.setKeepAlive(true, 10_000)
    const drop = (reason: string) => {
      over = true
      const who = way?.source ?? address
      reports.warn(who, `${own} dropped a connection from ${who}: ${reason}`)
      socket.destroy()
    }
    const patience = setTimeout(() => drop(`no handshake within ${silenceLimit} ms`), silenceLimit)

    const refuse = (id: ServerId, refused: Refusal) => {
      over = true
      reports.warn(`${id} ${address}`, `${own} refused a connection from ${quote(id)} (${address}): ${refused.reason}`)
      socket.end(frame(encodeRefusal(refused)), () => socket.destroy())
    }

    const hear = (body: Buffer): void => {
      const hello = decodeHello(body)
      if (typeof hello === "string") return drop(hello)
      const { id, incarnation } = hello
      const refused = refusal(self(), peers, hello) ?? notCertified(socket, id)
        ?? (starts.get(id)?.before === incarnation ? { reason: `a newer process of ${id} has already connected` } : undefined)
      if (refused !== undefined) return refuse(id, refused)
      meeting = true
      run(Effect.map(Effect.catch(meet(standing, own, hello), ({ message }) => Effect.succeed(message)), (reason) => {
        meeting = false
        if (over || socket.destroyed) return
        if (reason === undefined) welcome(hello)
        else refuse(id, { reason })
      }))
    }

    const welcome = (hello: Hello): void => {
      const { id, incarnation } = hello
      clearTimeout(patience)
      pending.exempt(socket)
      const known = starts.get(id)
      if (known?.latest !== incarnation) starts.set(id, { latest: incarnation, before: known?.latest })
      // What the earlier connection still holds is late: it is dropped with it.
      const earlier = current.get(id)
      earlier?.socket.destroy()
      current.set(id, { socket, hello, isTold: earlier?.isTold ?? false })
      way = { source: id, dest: own }
      line = notes(id, socket)
      splitter.longest = longestFrame
      socket.write(frame(encodeWelcome(standing.own, acknowledgements.welcome(id, hello.starts))))
      called(hello)
      if (hello.voters !== undefined && standing.own.blank) {
        expiry = setTimeout(() => standing.own.blank && socket.destroy(), votersLifetimeMs)
      }
    }

    const take = (from: Way, body: Buffer): void => {
      const count = countsOf(from.source)
      count.bytes += body.length
      if (isControlFrame(body)) {
        const texts = decodeControlFrame(body)
        if (typeof texts === "string") return drop(texts)
        count.messages += texts.length
        for (const text of texts) letters.put({ source: from.source, text })
        return
      }
      const parcels = decodeParcels(from, body)
      if (typeof parcels === "string") return drop(parcels)
      count.messages += parcels.length
      for (const parcel of parcels) {
        acknowledgements.record(parcel)
        deliver(parcel)
      }
    }

    const join = (from: Way, part: Buffer): void => {
      socket.write(taken)
      busy.add(socket)
      const bodies = joiner.push(part)
      if (typeof bodies === "string") return drop(bodies)
      for (const body of bodies) if (!over) take(from, body)
    }

    socket.on("data", (chunk: Buffer) => {
      if (over) return
      const bodies = splitter.push(chunk)
      if (typeof bodies === "string") return drop(bodies)
      // The words for parts that have come together leave together.
      const areMore = bodies.length > 1
      if (areMore) socket.cork()
      for (const body of bodies) {
        if (over) break
        if (meeting) drop("the peer sent data before the handshake was complete")
        else if (way === undefined) hear(body)
        else if (isPriorityFrame(body)) line!.take(body)
        else if (isFragment(body)) join(way, body)
        else take(way, body)
      }
      if (areMore) socket.uncork()
      account(splitter.held + joiner.held)
    })
    // A close follows.
    socket.on("error", () => {})
    socket.on("close", () => {
      clearTimeout(patience)
      clearTimeout(expiry)
      account(0)
      const known = way === undefined ? undefined : current.get(way.source)
      if (way !== undefined && known?.socket === socket) {
        current.delete(way.source)
        if (known.isTold) reports.info(way.source, `${way.source} is no longer connected to ${own}`)
        left(way.source)
      }
    })
  }

  const server = files === undefined
    ? net.createServer(connected)
    : followRenewals(tls.createServer({ ...tlsOptions(files), requestCert: true, handshakeTimeout: silenceLimit }, connected), files, tlsOptions)
  const pending = new ConnectionPool(server, maxPending)
  // With TLS, before it is agreed upon: a close must not wait for that.
  server.on("connection", (socket: net.Socket) => {
    sockets.add(socket)
    socket.once("close", () => sockets.delete(socket))
  })
  const logHandshakes = yield* failedHandshakes(own)
  logHandshakes(server)

  yield* Effect.acquireRelease(open(server, listen), () => close(server, sockets))
  yield* Effect.sync(() => {
    for (const [id, connection] of current) {
      const { socket } = connection
      if (!busy.has(socket) && socket.writableLength === 0) socket.write(pulse)
      // A peer that refuses this server calls it again and again, and hangs up.
      connection.isTold = true
      reports.info(id, `${id} is connected to ${own}`)
    }
    busy.clear()
  }).pipe(Effect.repeat(Schedule.spaced(pulseInterval)), startTask("check of incoming connections"))
  return {
    counts: (peer) => ({ ...countsOf(peer) }),
    review: () => {
      for (const [id, { hello: { blank, point = Beginning }, socket }] of current) {
        if (peers.refusal(id, point, blank) !== undefined) socket.destroy()
      }
    }
  }
})

/** With TLS: why the certificate doesn't allow for this id. */
const notCertified = (socket: net.Socket, id: ServerId): Refusal | undefined => {
  if (!(socket instanceof tls.TLSSocket)) return undefined
  if (!isServerId(id)) return { reason: `${quote(id)} is not a server id: a peer cannot use a user's certificate` }
  const reason = otherThan(serverNameOf(id), peerCertificateOf(socket).raw)
  return reason === undefined ? undefined : { reason }
}

const open = (server: net.Server, { host, port }: Address): Effect.Effect<void, TransportError> =>
  Effect.callback((resume) => {
    server.on("error", (error: NodeJS.ErrnoException) => {
      const at = textOf({ host, port })
      resume(Effect.fail(
        error.code === "EADDRINUSE"
          ? new TransportError({ kind: "inUse", message: `${at} is in use by another program` })
          : new TransportError({ kind: "listen", message: `cannot listen on ${at}: ${reasonOf(error)}` })
      ))
    })
    server.listen({ host, port }, () => resume(Effect.void))
  })

const close = (server: net.Server, sockets: ReadonlySet<net.Socket>): Effect.Effect<void> =>
  Effect.callback((resume) => {
    server.close(() => resume(Effect.void))
    for (const socket of sockets) socket.destroy()
  })
