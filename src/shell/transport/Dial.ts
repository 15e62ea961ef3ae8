/**
 * The way to one peer: a connection that is dialled again and again. This side sends. After its welcome the other one
 * answers notes, and says no more than that it is there, and has taken a part: when that ceases, the connection is given up, whether
 * the peer is gone, or stopped, or the network swallows everything.
 */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Schedule from "effect/Schedule"
import type * as Scope from "effect/Scope"
import * as net from "node:net"
import * as tls from "node:tls"
import type { ServerId } from "../../raft/Server.ts"
import { Budget } from "../Budget.ts"
import { SliceSizes } from "../SliceSizes.ts"
import { Standing } from "../identity/IdentityService.ts"
import type { Parcel } from "../Transport.ts"
import { SendQueue, sendLimitsOf } from "./SendQueue.ts"
import { frame, FrameSplitter } from "./Frames.ts"
import { decodeAnswer, encodeHello, type Hello, longestHello, silenceLimit, type Welcome } from "./Handshake.ts"
import { isPriorityFrame } from "./PriorityFrames.ts"
import type { PriorityChannel, PriorityChannels } from "./PriorityFrames.ts"
import type { Point } from "./Peers.ts"
import type { Reports } from "./Reports.ts"
import { textOf } from "../../wire/Address.ts"
import type { Address } from "../../wire/Address.ts"
import { otherThan } from "../../wire/Certificates.ts"
import type { Certificates } from "../../wire/Certificates.ts"
import { observedLookup } from "../../wire/hostNames.ts"
import { serverNameOf } from "../../wire/ServerAddresses.ts"
import { startTask, taskRunner } from "../../wire/Tasks.ts"
import { reasonOf, tlsOptions } from "./Tls.ts"

export interface Outgoing {
  readonly connected: boolean
  /** How many times it was. */
  readonly connections: number
  /** Why the latest attempt or connection has ended. Absent while it is connected. */
  readonly failure?: string
  readonly messages: number
  readonly bytes: number
  readonly dropped: number
  /** Messages that wait. */
  readonly waiting: number
}

export interface Dialler {
  readonly send: (parcel: Parcel) => void
  readonly post: (text: string) => void
  /** `undefined`: there is no connection. */
  readonly line: () => PriorityChannel | undefined
  /** What was sent goes on its way. */
  readonly flush: () => void
  /** The peer is there: if the next attempt waits, it waits no longer. */
  readonly wake: () => void
  readonly counts: () => Outgoing
}

/** A connection that lasted so many milliseconds was a good one: then the next attempt comes at once. */
const goodAfter = 1000
const backOff = Schedule.min([Schedule.exponential("20 millis"), Schedule.spaced("1 second")]).pipe(Schedule.jittered)

/** Keeps a connection to the peer until the scope closes. */
export const keepDialling = Effect.fnUntraced(function*(
  { address, dest, files, hello, notes, removed, reports, welcome }: {
    readonly dest: ServerId
    /** What to say at this moment. */
    readonly hello: () => Hello
    /** The peer has let this server in. */
    readonly welcome: () => void
    /** The peer says that this server was removed. */
    readonly removed: (at: Point) => void
    readonly address: Address
    readonly notes: PriorityChannels
    readonly reports: Reports
    /** Absent: no TLS. */
    readonly files: Certificates | undefined
  }
): Effect.fn.Return<Dialler, never, Scope.Scope | Standing> {
  const standing = yield* Standing
  const run = yield* taskRunner("handshake with a peer")
  const { id } = hello()
  const where = `${dest} (${textOf(address)})`
  const departures = new SendQueue((bytes) =>
    reports.warn(`${dest}, too long`, `${id} dropped a message of ${bytes} bytes to ${dest}: the message exceeds the frame limit`), yield* Budget, sendLimitsOf(yield* SliceSizes))
  const arriving = Buffer.alloc(longestHello)
  let connections = 0
  /** Once it is welcome. */
  let connection: net.Socket | undefined
  let line: PriorityChannel | undefined
  let trying = false
  let failure: string | undefined
  const woken = Latch.makeUnsafe(false)

  const flush = () => {
    if (connection !== undefined) departures.flush(connection)
  }

  /** One connection, to its end; fails unless it was a good one. */
  const session = Effect.callback<void, "failed">((resume) => {
    trying = true
    // Not as a stream, which would take new memory for each answer that a read waits for.
    const onread: net.OnReadOpts = {
      buffer: arriving,
      callback: (length) => {
        receive(arriving.subarray(0, length))
        return true
      }
    }
    let isLookingUp = false
    const to = { ...address, onread, lookup: observedLookup((isPending) => isLookingUp = isPending) }
    const socket = files === undefined
      ? net.connect(to)
      : tls.connect({
        ...to,
        ...tlsOptions(files),
        servername: serverNameOf(dest),
        checkServerIdentity: (_, certificate) => {
          const wrong = otherThan(serverNameOf(dest), certificate.raw)
          return wrong === undefined ? undefined : new Error(wrong)
        }
      })
    if (files !== undefined) {
      const { ca } = files
      socket.once("secureConnect", () => files.supervise?.(socket as tls.TLSSocket, ca))
    }
    socket.setNoDelay(true)
    const splitter = new FrameSplitter(longestHello)
    let since: number | undefined
    let answered = false
    const close = () => {
      trying = false
      clearTimeout(silence)
      socket.destroy()
      if (connection !== socket) return
      connection = line = undefined
      departures.away()
    }
    let ended = false
    const end = (reason: string) => {
      // Whatever else becomes of it, the first reason is the one.
      if (ended) return
      ended = true
      failure = reason
      close()
      reports.warn(dest, `${id} ${since === undefined ? "has no" : "lost its"} connection to ${where}: ${reason}`)
      resume(since !== undefined && performance.now() - since >= goodAfter ? Effect.void : Effect.fail("failed"))
    }
    const silence = setTimeout(() => {
      if (isLookingUp) end(`the DNS lookup of ${address.host} has not finished within ${silenceLimit} ms`)
      else end(`no response for ${silenceLimit} ms`)
    }, silenceLimit)
    socket.once(files === undefined ? "connect" : "secureConnect", () => socket.write(frame(encodeHello(hello()))))
    socket.on("error", (error) => end(reasonOf(error)))
    for (const event of ["end", "close"] as const) socket.on(event, () => end("the connection was closed"))
    socket.on("drain", flush)
    const receive = (chunk: Buffer): void => {
      const bodies = splitter.push(chunk)
      if (typeof bodies === "string") return end("the peer does not use Lockstep's peer protocol")
      silence.refresh()
      if (since !== undefined) return hear(bodies)
      const [answer] = bodies
      if (answer === undefined || answered) return
      answered = true
      const found = decodeAnswer(answer)
      if (!("reason" in found)) return welcomed(found)
      end(found.reason)
      if (found.removed !== undefined) removed(found.removed)
    }
    const hear = (words: ReadonlyArray<Buffer>): void => {
      for (const word of words) {
        if (isPriorityFrame(word)) line?.take(word)
        else if (word.length === 0) departures.idle()
        else departures.taken()
      }
      if (!words.every(isPriorityFrame)) flush()
    }
    const welcomed = (found: Welcome): void => {
      const known = Effect.catch(standing.welcomed({ ...found, id: dest }), ({ message }) => Effect.succeed(message))
      run(Effect.map(known, (reason) => {
        if (ended) return
        if (reason === undefined) begin()
        else end(reason)
      }))
    }
    const begin = (): void => {
      since = performance.now()
      connection = socket
      failure = undefined
      departures.connected()
      connections++
      reports.info(dest, `${id} is connected to ${where}`)
      line = notes(dest, socket)
      welcome()
      flush()
    }
    return Effect.sync(() => {
      ended = true
      close()
    })
  })

  yield* Effect.suspend(() => {
    woken.closeUnsafe()
    return Effect.raceFirst(Effect.retry(session, backOff), woken.await)
  }).pipe(Effect.forever, Effect.orDie, startTask("connection to a peer"))
  return {
    send: (parcel) => departures.add(parcel),
    post: (text) => departures.post(text),
    line: () => line,
    flush,
    wake: () => {
      if (!trying) woken.openUnsafe()
    },
    counts: () => ({
      connected: connection !== undefined,
      connections,
      ...failure === undefined ? {} : { failure },
      messages: departures.messages,
      bytes: departures.bytes,
      dropped: departures.dropped,
      waiting: departures.waiting
    })
  }
})
