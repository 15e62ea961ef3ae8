/** Reads what a server writes to one peer connection, as a network sniffer would. */
import { decodeControlFrame, isControlFrame } from "../../../../src/shell/transport/ControlFrames.ts"
import { isFragment, Reassembler } from "../../../../src/shell/transport/Fragments.ts"
import { FrameSplitter, longestFrame } from "../../../../src/shell/transport/Frames.ts"
import { isPriorityFrame } from "../../../../src/shell/transport/PriorityFrames.ts"
import { limits } from "./Server.ts"

interface Reports {
  readonly happens: (what: string) => void
  readonly violate: (property: string, detail: string) => void
  readonly onControlMessage: (text: string) => void
}

/** The chunks of a snapshot have a size of their own, which the limits do not scale down. */
const isSnapshot = (start: string): boolean => start.includes(`"type":"InstallSnapshotRequest"`)

/**
 * FramesFit: the real transport drops a frame above the limit, and its sender retries for ever. The function sees each
 * write, and returns whether that is a whole frame of control messages.
 */
export const peerTap = (
  source: string,
  { happens, onControlMessage, violate }: Reports
): (bytes: Buffer) => boolean => {
  const [splitter, fragments] = [new FrameSplitter(longestFrame), new Reassembler()]
  let isHandshake = true
  const valid = <A>(found: ReadonlyArray<A> | string): ReadonlyArray<A> => {
    if (typeof found !== "string") return found
    violate("FramesFit", `${source} sends a frame that cannot be decoded: ${found}`)
    return []
  }
  const see = (body: Buffer): void => {
    if (isControlFrame(body)) valid(decodeControlFrame(body)).forEach((text) => onControlMessage(text))
    else happens("messages")
    if (body.length <= 0.9 * limits.frame) return
    const start = body.toString("latin1", 0, 100)
    if (isSnapshot(start)) return
    if (body.length <= limits.frame) return happens("framesNearLimit")
    violate("FramesFit", `${source} sends a message of ${body.length} bytes, and a frame has ${limits.frame}: ${start}`)
  }
  return (bytes) => {
    const isControlWrite = !isHandshake && splitter.held === 0 && isControlFrame(bytes.subarray(4))
    for (const body of valid(splitter.push(bytes))) {
      if (isHandshake) isHandshake = false
      else if (isPriorityFrame(body)) onControlMessage(body.toString("latin1", 1))
      else if (isFragment(body)) {
        happens("fragments")
        valid(fragments.push(body)).forEach(see)
      } // A shorter frame is a keepalive, or acknowledges a fragment.
      else if (body.length > 1) see(body)
    }
    return isControlWrite && splitter.held === 0
  }
}
