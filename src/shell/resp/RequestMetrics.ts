/** The measurements of the client port. */
import type { RespValue } from "../../wire/Resp.ts"
import { Histogram } from "../Histogram.ts"

/** The first words of error replies. The list is fixed, so that each series exists before its first error. */
const errorKinds: ReadonlyArray<string> = [
  "BUSY",
  "CROSSSLOT",
  "ERR",
  "EXECABORT",
  "NOPERM",
  "NOPROTO",
  "NOSCRIPT",
  "NOTLEADER",
  "OOM",
  "SESSIONEXPIRED",
  "SHARDED",
  "STALE",
  "TAGGED",
  "UNKNOWN",
  "WRONGGROUP",
  "other"
]

export class RequestMetrics {
  /** The latency of commands that wait for the store. */
  readonly latency: Histogram = new Histogram()
  readonly errors: Map<string, number> = new Map(errorKinds.map((kind) => [kind, 0]))
  replies = 0

  count(reply: RespValue): void {
    this.replies++
    if (reply.type !== "error") return
    const word = reply.text.split(" ", 1)[0]!
    const kind = this.errors.has(word) ? word : "other"
    this.errors.set(kind, this.errors.get(kind)! + 1)
  }
}

/** A process has one client port. Only a scrape reads these numbers. */
export const requestMetrics: RequestMetrics = new RequestMetrics()
