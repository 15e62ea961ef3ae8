/**
 * The second lock of a data directory, on Linux: an abstract socket that is named after the directory's inode. A process
 * loses its lock on the file `lock` when it closes any descriptor of that file, as a copy of the directory does. The
 * socket outlasts that, and also ends with its process. Where such sockets are forbidden, only the file's lock is left.
 */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { once } from "node:events"
import * as fs from "node:fs"
import * as net from "node:net"

const hasAbstractSockets = process.platform === "linux"

const addressOf = ({ dev, ino }: fs.BigIntStats): string => `\0lockstep-directory-${dev}-${ino}`

/** Holds the directory's socket until the scope closes. Returns whether another holder has it already. */
export const holdSocket = Effect.fnUntraced(function*(folder: string): Effect.fn.Return<boolean, never, Scope.Scope> {
  if (!hasAbstractSockets) return false
  const server = net.createServer((socket) => socket.destroy()).unref().on("error", () => {})
  // While this descriptor is open, no new directory can get the inode, even if this one is deleted.
  let descriptor: number | undefined
  const listen = async (): Promise<boolean> => {
    try {
      descriptor = fs.openSync(folder, "r")
      // Without `exclusive`, the workers of `node:cluster` would share the socket.
      server.listen({ path: addressOf(fs.fstatSync(descriptor, { bigint: true })), exclusive: true })
      await once(server, "listening")
      return false
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === "EADDRINUSE"
    }
  }
  return yield* Effect.acquireRelease(Effect.promise(listen), () =>
    Effect.sync(() => {
      server.close()
      if (descriptor !== undefined) fs.closeSync(descriptor)
    }))
})

/** Whether a process holds the directory's socket. Several readers may ask at once, so this takes no lock. */
export const isSocketHeld = (folder: string): Effect.Effect<boolean> =>
  !hasAbstractSockets ? Effect.succeed(false) : Effect.isSuccess(Effect.tryPromise(async () => {
    const socket = net.connect(addressOf(fs.statSync(folder, { bigint: true })))
    await once(socket, "connect")
    socket.destroy()
  }))
