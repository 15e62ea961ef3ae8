/**
 * Priority frames: short control messages that a client is waiting for. Each message is a frame of its own, bypasses
 * the send queue, and may travel in either direction of a connection. A reply uses the connection of its request, and
 * so carries the TCP acknowledgement that would otherwise need a separate packet.
 *
 *     body = mark text     mark: 2
 *                          text: one byte per character
 */
import type { Writable } from "node:stream"
import type { ServerId } from "../../raft/Server.ts"
import type { Inbox } from "./Inboxes.ts"

const mark = "\x02"
/** A text that fits has a frame whose length fits into one byte. */
const fits = /^[^\u0100-\uffff]{0,254}$/

export const isPriorityFrame = (body: Buffer): boolean => body[0] === mark.charCodeAt(0)

/** The priority channel of one connection. */
export interface PriorityChannel {
  /** Sends a priority frame or, if that is not possible at once, an ordinary control message. */
  readonly say: (text: string) => void
  /** Receives a frame body for which `isPriorityFrame` is true. */
  readonly take: (body: Buffer) => void
}

/** Opens the priority channel of a connection whose handshake is complete. */
export type PriorityChannels = (peer: ServerId, socket: Writable) => PriorityChannel

/** Creates priority channels. `inbox` receives their messages; `post` sends an ordinary control message. */
export const priorityChannels =
  (inbox: Inbox, post: (dest: ServerId, text: string) => void): PriorityChannels => (peer, socket) => {
    const say = (text: string): void => {
      if (!socket.writable || socket.writableNeedDrain || !fits.test(text)) post(peer, text)
      else socket.write(`\0\0\0${String.fromCharCode(1 + text.length)}${mark}${text}`, "latin1")
    }
    const take = (body: Buffer): void => inbox.put({ source: peer, text: body.toString("latin1", 1), reply: say })
    return { say, take }
  }
