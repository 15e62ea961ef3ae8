/**
 * TCP on the simulated network. For the length of a run, `net.connect`, `net.createServer`, `setTimeout` and
 * `queueMicrotask` are replaced, so the RESP server and the client library run unchanged. A run is one synchronous
 * call: no other code of the process sees the replacements.
 */
import * as Context from "effect/Context"
import * as Fiber from "effect/Fiber"
import { Buffer } from "node:buffer"
import { EventEmitter } from "node:events"
import { createRequire, syncBuiltinESMExports } from "node:module"
import * as net from "node:net"
import type { Address, Network } from "../replicas/Network.ts"
import type { Simulator } from "../replicas/Simulator.ts"
import type { Chance } from "../rules/Chance.ts"
import type { Due } from "../rules/Clock.ts"

/** The process that a fiber belongs to. */
export class Process extends Context.Service<Process, {
  readonly address: Address
  readonly isAlive: () => boolean
  /** Runs a callback in the process; a paused process runs it when it resumes. */
  readonly run: (callback: () => void) => void
  /** A connection to the process is full with so many unread bytes. Absent: it never fills. */
  readonly windowBytes?: number
}>()("lockstep/check/simulation/Process") {}

type Owner = Process["Service"]

interface Environment {
  readonly simulator: Simulator
  readonly network: Network
  readonly chance: Chance
  readonly happens: (what: string) => void
}

/** A server reads at most this much at once. */
export const readBytes = 1024

const retransmitMs = 60
/** One in so many lost segments breaks its connection. */
const lossesPerReset = 8

/** One end of a connection, with the part of `net.Socket` that the served code uses. */
class Socket extends EventEmitter {
  readonly owner: Owner
  readonly remoteAddress = "simulated"
  readonly remotePort = 0
  /** Bytes that a peer with a window has not read yet. */
  writableLength = 0
  writableNeedDrain = false
  peer: Socket | undefined
  isClosed = false
  isAccepted = false
  /** The bytes that were read since the last write. */
  unanswered = 0
  readonly #environment: Environment
  /** Segments in flight, in order; a segment is delivered once all earlier ones have arrived. */
  readonly #segments: Array<{ hasArrived: boolean; readonly deliver: () => void }> = []
  readonly #signals: Array<() => void> = []
  /** The events that wait while the socket is paused. */
  readonly #unread: Array<() => void> = []
  #isPaused = false
  #hasEnded = false
  #peerHasEnded = false

  constructor(environment: Environment, owner: Owner) {
    super()
    this.#environment = environment
    this.owner = owner
  }

  /** Runs a callback in the owner's process. The scheduler may reorder tasks, but a socket's events stay in order. */
  signal(callback: () => void): void {
    this.#signals.push(callback)
    this.owner.run(() => this.#signals.shift()!())
  }

  write(bytes: string): boolean {
    const { chance, happens, network } = this.#environment
    if (this.isClosed || this.#hasEnded || !this.owner.isAlive()) return true
    if (chance.percent(network.conditions.lossPercent / lossesPerReset)) {
      happens("connectionsLost")
      this.break()
      return true
    }
    const windowBytes = this.peer?.owner.windowBytes
    if (windowBytes !== undefined) this.writableLength += bytes.length
    this.unanswered = 0
    this.#send((peer) => {
      const [all, step] = [Buffer.from(bytes, "latin1"), peer.isAccepted ? readBytes : Infinity]
      for (let at = 0; at < all.length; at += step) {
        const chunk = all.subarray(at, at + step)
        peer.#inOrder(() => {
          peer.unanswered += chunk.length
          peer.emit("data", chunk)
          if (windowBytes !== undefined) this.#wasRead(chunk.length)
        })
      }
    })
    if (this.writableLength < (windowBytes ?? Infinity)) return true
    happens("connectionsFull")
    this.writableNeedDrain = true
    return false
  }

  #wasRead(bytes: number): void {
    this.writableLength -= bytes
    if (this.writableLength > 0 || !this.writableNeedDrain) return
    this.writableNeedDrain = false
    this.signal(() => this.isClosed || this.emit("drain"))
  }

  end(bytes = ""): void {
    if (bytes !== "") this.write(bytes)
    if (this.isClosed || this.#hasEnded) return
    this.#hasEnded = true
    this.#send((peer) =>
      peer.#inOrder(() => {
        peer.#peerHasEnded = true
        peer.emit("end")
        // Only the server's sockets stay half open.
        if (peer.#hasEnded || peer.listenerCount("end") === 0) peer.destroy()
      })
    )
    if (this.#peerHasEnded) this.#close()
  }

  /** The peer gets what was written before, and then a reset. */
  destroy(): void {
    if (this.isClosed) return
    this.#send((peer) => peer.#close())
    this.#close()
  }

  /** Both ends lose the connection, each after its own delay. */
  break(): void {
    const { chance, simulator } = this.#environment
    this.#hasEnded = true
    for (const end of [this, this.peer!]) simulator.clock.after(chance.between(0, 30), () => end.#close())
  }

  pause(): void {
    this.#isPaused = true
    if (this.isAccepted) this.#environment.happens("budget.pauses")
  }

  resume(): void {
    this.#isPaused = false
    if (this.#unread.length > 0) this.#environment.simulator.soon(() => this.signal(() => this.#inOrder(() => {})))
  }

  #inOrder(event: () => void): void {
    this.#unread.push(event)
    while (this.#unread.length > 0 && !this.#isPaused && !this.isClosed) this.#unread.shift()!()
  }

  #close(): void {
    if (this.isClosed) return
    this.isClosed = true
    this.#environment.simulator.soon(() => this.signal(() => this.emit("close")))
  }

  #send(receive: (peer: Socket) => void): void {
    const { network, simulator } = this.#environment
    const { peer } = this
    if (peer === undefined) return
    const segment = { hasArrived: false, deliver: () => peer.signal(() => peer.isClosed || receive(peer)) }
    this.#segments.push(segment)
    const transmit = (): void => {
      if (segment.hasArrived || peer.isClosed || !this.owner.isAlive()) return
      network.carry(this.owner.address, peer.owner.address, () => {
        segment.hasArrived = true
        while (this.#segments[0]?.hasArrived === true) this.#segments.shift()!.deliver()
      })
      simulator.clock.after(retransmitMs, transmit)
    }
    transmit()
  }
}

interface Listener {
  readonly owner: Owner
  readonly accept: (socket: Socket) => void
}

const currentProcess = (): Owner => Context.getUnsafe(Fiber.getCurrent()!.context, Process)

export class Sockets {
  readonly #environment: Environment
  /** By host name. */
  readonly #listeners = new Map<string, Listener>()
  readonly #open = new Set<Socket>()
  readonly #microtasks: Array<() => void> = []

  constructor(environment: Environment) {
    this.#environment = environment
  }

  /** Breaks the connections of processes that have died. */
  reap(): void {
    for (const socket of this.#open) {
      if (socket.owner.isAlive() && !socket.isClosed) continue
      this.#open.delete(socket)
      if (!socket.owner.isAlive()) socket.break()
    }
  }

  /** The bytes that a server has read from its open connections since its last reply on each. */
  unansweredAt(server: Address): number {
    return this.#open.values()
      .filter(({ isAccepted, isClosed, owner }) => isAccepted && !isClosed && owner.address === server)
      .reduce((sum, { unanswered }) => sum + unanswered, 0)
  }

  /** Calls `run` with the replacements in place. */
  during<A>(run: () => A): A {
    const { simulator } = this.#environment
    const restore = [
      replace(createRequire(import.meta.url)("node:net") as object, {
        connect: ({ host }: { readonly host: string }) => this.#connect(host),
        createServer: (_: unknown, accept: Listener["accept"]) => this.#server(accept)
      }),
      replace(globalThis, {
        setTimeout: (callback: () => void, ms: number) => simulator.clock.after(ms, callback),
        clearTimeout: (due: Due | undefined) => due !== undefined && (due.cancelled = true),
        queueMicrotask: (task: () => void) => this.#microtasks.push(task) === 1 && simulator.soon(() => this.#drain())
      })
    ]
    try {
      if (net.connect === realConnect) throw new Error("node:net cannot be replaced in this process")
      return run()
    } finally {
      try {
        // The served code batches callbacks in module state: a batch left behind would stall the next run.
        this.#drain()
      } finally {
        for (const undo of restore) undo()
      }
    }
  }

  #drain(): void {
    while (this.#microtasks.length > 0) for (const task of this.#microtasks.splice(0)) task()
  }

  #connect(host: string): Socket {
    const { network, simulator } = this.#environment
    const owner = currentProcess()
    const socket = new Socket(this.#environment, owner)
    let isAnswered = false
    const answer = (): void => {
      if (isAnswered || socket.isClosed) return
      isAnswered = true
      const listener = this.#listeners.get(host)
      if (listener === undefined || !listener.owner.isAlive()) {
        return owner.run(() => socket.emit("error", { code: "ECONNREFUSED" }))
      }
      const accepted = new Socket(this.#environment, listener.owner)
      accepted.isAccepted = true
      accepted.peer = socket
      socket.peer = accepted
      this.#open.add(socket).add(accepted)
      accepted.signal(() => listener.accept(accepted))
      owner.run(() => socket.emit("connect"))
    }
    const dial = (): void => {
      if (isAnswered || socket.isClosed || !owner.isAlive()) return
      network.carry(owner.address, host, answer)
      simulator.clock.after(retransmitMs, dial)
    }
    dial()
    return socket
  }

  #server(accept: Listener["accept"]): EventEmitter {
    const owner = currentProcess()
    const server = new EventEmitter()
    const listener: Listener = { owner, accept: (socket) => void server.emit("connection", socket) }
    return Object.assign(server.on("connection", accept), {
      address: () => ({ port: 0 }),
      listen: (_: unknown, done: () => void) => {
        if (owner.isAlive()) this.#listeners.set(owner.address, listener)
        done()
      },
      close: (done: () => void) => {
        if (this.#listeners.get(owner.address) === listener) this.#listeners.delete(owner.address)
        done()
      }
    })
  }
}

const realConnect = net.connect

/** Replaces properties of an object; returns the function that puts the originals back. */
const replace = (target: object, replacements: Readonly<Record<string, unknown>>): () => void => {
  const originals = Object.fromEntries(Object.keys(replacements).map((name) => [name, Reflect.get(target, name)]))
  const assign = (properties: object): void => {
    Object.assign(target, properties)
    syncBuiltinESMExports()
  }
  assign(replacements)
  return () => assign(originals)
}
