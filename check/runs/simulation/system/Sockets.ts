/**
 * TCP on the simulated network. For the length of a run, `net.connect`, `net.createServer`, the timers and
 * `performance.now` are replaced, so the server and the client library run unchanged. A run is one synchronous call: no
 * other code of the process sees the replacements.
 */
import * as Context from "effect/Context"
import * as Fiber from "effect/Fiber"
import { Buffer } from "node:buffer"
import { EventEmitter } from "node:events"
import { createRequire, syncBuiltinESMExports } from "node:module"
import * as net from "node:net"
import type { Address as Endpoint } from "../../../../src/wire/Address.ts"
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
  readonly windowBytes?: number | undefined
  /** Whether each write of the process arrives in one piece. */
  readonly writesWhole?: boolean
  /** The time until the code that now runs in the process would really have got so far. Absent: 0. */
  readonly busyMs?: () => number
}>()("lockstep/check/simulation/Process") {}

type Owner = Process["Service"]

interface Environment {
  readonly simulator: Simulator
  readonly network: Network
  readonly chance: Chance
  readonly happens: (what: string) => void
  /** So many of 100 writes arrive in pieces. */
  readonly splitPercent: number
  /** Returns the function that sees each write of this server to a new peer connection (`PeerTap.ts`). */
  readonly tap: (server: Address) => (bytes: Buffer) => boolean
}

const [clientPort, peerPort] = [1, 2]

/** The server `sN` has the host 127.0.0.N, which needs no DNS. */
export const addressOf = (id: Address): Endpoint => ({ host: `127.0.0.${id.slice(1)}`, port: clientPort })
export const peerAddressOf = (id: Address): Endpoint => ({ ...addressOf(id), port: peerPort })
const serverAt = ({ host }: Endpoint): Address => `s${host.split(".")[3]}`

/** The process whose callback is running outside of any fiber. */
let acting: Owner | undefined

const runIn = (owner: Owner, callback: () => void): void =>
  owner.run(() => {
    const outer = acting
    acting = owner
    try {
      callback()
    } finally {
      acting = outer
    }
  })

const currentProcess = (): Owner | undefined => {
  const context = Fiber.getCurrent()?.context
  return (context && Context.getOrUndefined(context, Process)) ?? acting
}

/** A timeout of the process that has set it. */
class Timer {
  readonly #simulator: Simulator
  readonly #ms: number
  #at = 0
  #isCleared = false

  constructor(simulator: Simulator, callback: () => void, ms: number) {
    this.#simulator = simulator
    this.#ms = ms
    this.refresh()
    const owner = currentProcess()
    const fire = (): void => {
      if (this.#isCleared) return
      if (simulator.now < this.#at) arm(this.#at - simulator.now + 1e-6)
      else callback()
    }
    const arm = (delay: number): Due =>
      simulator.clock.after(delay, () => this.#isCleared || (owner === undefined ? fire() : runIn(owner, fire)))
    arm(ms)
  }

  refresh(): void {
    this.#at = this.#simulator.now + this.#ms
  }

  clear(): void {
    this.#isCleared = true
  }
}

/** A server reads at most this much at once. */
export const readBytes = 1024

const retransmitMs = 60
/** The time of a turn of the event loop that only polls. */
const immediateMs = 0.1
/** One in so many lost segments breaks its connection. */
const lossesPerReset = 8

/** One end of a connection, with the part of `net.Socket` that the served code uses. */
class Socket extends EventEmitter {
  readonly owner: Owner
  readonly remoteAddress = "simulated"
  remotePort = 0
  writableNeedDrain = false
  peer: Socket | undefined
  isClosed = false
  /** Whether the process has closed the socket and left it to the kernel, which retransmits even if the process dies. */
  isOrphaned = false
  /** Whether this is a server's end of a connection to its client port. */
  isOfClientPort = false
  /** Present on a connection between peers. */
  tap: ((bytes: Buffer) => boolean) | undefined
  onread: { readonly buffer: Buffer; readonly callback: (length: number) => void } | undefined
  /** The bytes that were read since the last write. */
  unanswered = 0
  readonly #environment: Environment
  /** Segments in flight, in order; a segment is delivered once all earlier ones have arrived. */
  readonly #segments: Array<{ hasArrived: boolean; readonly deliver: () => void }> = []
  readonly #signals: Array<() => void> = []
  /** The events that wait while the socket is paused. */
  readonly #unread: Array<() => void> = []
  readonly #corked: Array<Buffer> = []
  #corks = 0
  /** Bytes that a peer with a window has not read yet. */
  #inWindow = 0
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
    runIn(this.owner, () => this.#signals.shift()!())
  }

  /** Until the window is full, the kernel has taken every byte. */
  get writableLength(): number {
    return this.writableNeedDrain ? this.#inWindow : 0
  }

  get destroyed(): boolean {
    return this.isClosed
  }

  get writable(): boolean {
    return !this.isClosed && !this.#hasEnded
  }

  setNoDelay(): void {}

  setKeepAlive(): void {}

  cork(): void {
    this.#corks++
  }

  uncork(): void {
    if (--this.#corks === 0 && this.#corked.length > 0) this.#transmit(Buffer.concat(this.#corked.splice(0)))
  }

  write(data: Uint8Array | string): boolean {
    if (!this.writable || !this.owner.isAlive()) return true
    const bytes = typeof data === "string" ? Buffer.from(data, "latin1") : Buffer.from(data)
    const { chance, network } = this.#environment
    // TCP hides a lost segment, but a full send queue drops control messages, which their senders must repeat.
    if (this.tap?.(bytes) === true && chance.percent(network.conditions.lossPercent)) return true
    const windowBytes = this.peer?.owner.windowBytes
    if (windowBytes !== undefined) this.#inWindow += bytes.length
    this.unanswered = 0
    if (this.#corks > 0) this.#corked.push(bytes)
    else this.#transmit(bytes)
    if (this.#inWindow < (windowBytes ?? Infinity)) return true
    this.#environment.happens("connectionsFull")
    this.writableNeedDrain = true
    return false
  }

  #transmit(bytes: Buffer): void {
    const { chance, happens, network, splitPercent } = this.#environment
    if (chance.percent(network.conditions.lossPercent / lossesPerReset)) {
      happens("connectionsLost")
      return this.break()
    }
    const cut = this.owner.writesWhole !== true && chance.percent(splitPercent) ? chance.below(bytes.length) : 0
    if (cut > 0) happens("writesInPieces")
    for (const piece of cut > 0 ? [bytes.subarray(0, cut), bytes.subarray(cut)] : [bytes]) {
      this.#send((peer) => peer.#receive(piece))
    }
  }

  #receive(bytes: Buffer): void {
    const { onread } = this
    const step = onread?.buffer.length ?? (this.isOfClientPort ? readBytes : Infinity)
    for (let at = 0; at < bytes.length; at += step) {
      const chunk = bytes.subarray(at, at + step)
      this.#inOrder(() => {
        this.unanswered += chunk.length
        if (onread === undefined) this.emit("data", chunk)
        else onread.callback(chunk.copy(onread.buffer))
        if (this.owner.windowBytes !== undefined) this.peer!.#wasRead(chunk.length)
      })
    }
  }

  #wasRead(bytes: number): void {
    this.#inWindow -= bytes
    if (this.#inWindow > 0 || !this.writableNeedDrain) return
    this.writableNeedDrain = false
    this.signal(() => this.isClosed || this.emit("drain"))
  }

  end(bytes: Uint8Array | string = "", done?: string | (() => void)): void {
    if (bytes.length > 0) this.write(bytes)
    if (typeof done === "function") this.signal(done)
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
    if (this.isOfClientPort) this.#environment.happens("budget.pauses")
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
    let retransmission: Due | undefined
    const transmit = (): void => {
      if (peer.isClosed || !(this.isOrphaned || this.owner.isAlive())) return
      retransmission = simulator.clock.after(retransmitMs, transmit)
      network.carry(this.owner.address, peer.owner.address, () => {
        segment.hasArrived = retransmission!.cancelled = true
        while (this.#segments[0]?.hasArrived === true) this.#segments.shift()!.deliver()
      })
    }
    const busyMs = this.owner.busyMs?.() ?? 0
    if (busyMs === 0) transmit()
    else simulator.clock.after(busyMs, transmit)
  }
}

interface Listener {
  readonly owner: Owner
  readonly accept: (socket: Socket) => void
}

export class Sockets {
  readonly #environment: Environment
  /** By server and port. */
  readonly #listeners = new Map<string, Listener>()
  readonly #open = new Set<Socket>()
  readonly #forwardings: Array<Socket> = []
  readonly #microtasks: Array<() => void> = []
  #lastPort = 0

  constructor(environment: Environment) {
    this.#environment = environment
  }

  /** Breaks the connections of processes that have died. */
  reap(): void {
    for (const socket of this.#open) {
      if (socket.owner.isAlive() && !socket.isClosed) continue
      this.#open.delete(socket)
      if (socket.owner.isAlive()) socket.isOrphaned = true
      else socket.break()
    }
  }

  #atClientPort(server: Address): ReadonlyArray<Socket> {
    return [...this.#open].filter(({ isClosed, isOfClientPort, owner }) =>
      isOfClientPort && !isClosed && owner.address === server
    )
  }

  /** How many of the connections have ended that servers have opened to each other's client ports. */
  get endedForwardings(): number {
    return this.#forwardings.filter(({ isClosed, peer }) => isClosed || peer!.isClosed).length
  }

  /** The bytes that a server has read from its open connections since its last reply on each. */
  unansweredAt(server: Address): number {
    return this.#atClientPort(server).reduce((sum, { unanswered }) => sum + unanswered, 0)
  }

  /** The open connections at a server's client port, and how many of them the other end has closed. */
  connectionsAt(server: Address): { readonly open: number; readonly abandoned: number } {
    const sockets = this.#atClientPort(server)
    return { open: sockets.length, abandoned: sockets.filter(({ peer }) => peer!.isClosed).length }
  }

  /** Calls `run` with the replacements in place. */
  during<A>(run: () => A): A {
    const { simulator } = this.#environment
    const restore = [
      replace(createRequire(import.meta.url)("node:net") as object, {
        connect: (options: Endpoint & Pick<Socket, "onread">) => this.#connect(options),
        createServer: (...args: ReadonlyArray<unknown>) => this.#server(args.at(-1) as Listener["accept"])
      }),
      replace(performance, { now: () => simulator.now }),
      replace(globalThis, {
        setTimeout: (callback: () => void, ms: number) => new Timer(simulator, callback, ms),
        setImmediate: (callback: () => void) => new Timer(simulator, callback, immediateMs),
        clearTimeout: (timer: Timer | undefined) => timer?.clear(),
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

  #connect(options: Endpoint & Pick<Socket, "onread">): Socket {
    const { network, simulator, tap } = this.#environment
    const [owner, host] = [currentProcess()!, serverAt(options)]
    const socket = Object.assign(new Socket(this.#environment, owner), { onread: options.onread })
    let isAnswered = false
    // The kernel of a dead process refuses the server's reply, so the server accepts nothing.
    const isDialing = (): boolean => !isAnswered && !socket.isClosed && owner.isAlive()
    const answer = (): void => {
      if (!isDialing()) return
      isAnswered = true
      const listener = this.#listeners.get(`${host} ${options.port}`)
      if (listener === undefined || !listener.owner.isAlive()) {
        return socket.signal(() => socket.emit("error", { code: "ECONNREFUSED", message: "connection refused" }))
      }
      const accepted = new Socket(this.#environment, listener.owner)
      accepted.remotePort = ++this.#lastPort
      accepted.isOfClientPort = options.port === clientPort
      if (options.port === peerPort) { for (const end of [socket, accepted]) end.tap = tap(end.owner.address) }
      accepted.peer = socket
      socket.peer = accepted
      this.#open.add(socket).add(accepted)
      if (accepted.isOfClientPort && this.#listeners.has(`${owner.address} ${peerPort}`)) this.#forwardings.push(socket)
      accepted.signal(() => listener.accept(accepted))
      socket.signal(() => socket.emit("connect"))
    }
    const dial = (): void => {
      if (!isDialing()) return
      network.carry(owner.address, host, answer)
      simulator.clock.after(retransmitMs, dial)
    }
    dial()
    return socket
  }

  #server(accept: Listener["accept"]): EventEmitter {
    const owner = currentProcess()!
    let name = ""
    const server = new EventEmitter()
    const listener: Listener = { owner, accept: (socket) => void server.emit("connection", socket) }
    return Object.assign(server.on("connection", accept), {
      address: () => ({ port: 0 }),
      listen: ({ port }: Endpoint, done: () => void) => {
        name = `${owner.address} ${port}`
        if (owner.isAlive()) this.#listeners.set(name, listener)
        done()
      },
      close: (done: () => void) => {
        if (this.#listeners.get(name) === listener) this.#listeners.delete(name)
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
