/** The clients' calls, and the rules for what a client sends and returns. */
import { isDeepStrictEqual } from "node:util"
import { decideLinearizability } from "../../linearizability/check/check.ts"
import type { Model } from "../../linearizability/history/Model.ts"
import type { CheckResult } from "../../linearizability/history/Result.ts"
import type { Breach } from "./Fault.ts"
import { type Operation, operationText, quote, type Reply, type Request, valueAfter } from "./Client.ts"

export interface Call {
  readonly id: number
  readonly client: number
  readonly operation: Operation
  /** The position in the timeline, and the position of the stage's reference, when the call began. */
  readonly began: number
  readonly committed: number
  /** A get may have several sequence numbers, because it is safe to repeat. */
  readonly seqs: Set<number>
  /** The results that the client has received for it. */
  readonly heard: Set<unknown>
  end?: { readonly at: number; readonly value: string }
}

const model: Model<string> = {
  name: "store",
  init: "",
  step: (state, x) => {
    const next = valueAfter(state, x)
    return x.return === null || x.output === next ? next : undefined
  },
  reads: ({ op }) => op === "get"
}

export class Calls {
  readonly all: Array<Call> = []

  get finishedCount(): number {
    return this.all.filter(({ end }) => end !== undefined).length
  }

  latest(client: number): Call | undefined {
    return this.all.findLast((call) => call.client === client)
  }

  pending(client: number): Call | undefined {
    const call = this.latest(client)
    return call?.end === undefined ? call : undefined
  }

  of(client: number, seq: number): Call | undefined {
    return this.all.findLast((call) => call.client === client && call.seqs.has(seq))
  }

  /** Notes and judges a request. `isFirst` says that `Client.call` sends it. */
  sent(client: number, request: Request, isFirst: boolean): Breach | undefined {
    const { operation, seq } = request
    const breach = (text: string): Breach => ({ text, section: "sessions" })
    const known = this.of(client, seq)
    const isRetry = known !== undefined && !isFirst && isDeepStrictEqual(known.operation, operation)
    const call = isRetry ? known : this.pending(client)
    if (call === undefined) return breach("sends a new request, although no call is in progress")
    const [first] = call.seqs
    call.seqs.add(seq)
    if (request.client !== client) return breach(`sends the id ${request.client} for client ${client}`)
    if (!isDeepStrictEqual(call.operation, operation)) {
      return breach(`sends ${operationText(operation)} for the call ${operationText(call.operation)}`)
    }
    if (known !== undefined) {
      return known === call ? undefined : breach(`gives a new call the sequence number ${seq} of an earlier call`)
    }
    if (operation.op === "get") return undefined
    if (first !== undefined) {
      return breach(`retries #${first} as #${seq}, which the store takes for a new command: a retry keeps its number`)
    }
    const isLower = this.all.some((it) =>
      it.client === client && it.operation.op !== "get" && Math.max(...it.seqs) > seq
    )
    return isLower ? breach(`gives a new call the sequence number ${seq}, below that of an earlier call`) : undefined
  }

  /** Notes and judges the end of a call. `reply` is the one that the client is handling. */
  finished(client: number, value: string, at: number, reply: Reply | undefined): Breach | undefined {
    const breach = (text: string): Breach => ({ text, section: "matching" })
    const call = this.pending(client)
    if (call === undefined) return breach("finishes a call that has already finished")
    call.end = { at, value }
    if (call.heard.has(value)) return undefined
    if (reply === undefined) return { text: "finishes a call that has had no result", section: "leader" }
    if (!reply.ok) return { text: "takes a refusal for the result of its call", section: "leader" }
    return call.seqs.has(reply.seq)
      ? breach(`returns ${quote(value)}, although the reply says ${quote(reply.value)}`)
      : breach(`takes the reply to #${reply.seq} for the result of the call #${[...call.seqs].at(-1)}`)
  }

  /** The rows of the result are positions in `all`. */
  check(explanations: boolean): CheckResult {
    const history = this.all.map(({ began, client, end, operation }) => ({
      client,
      value: null,
      ...operation,
      call: began,
      return: end?.at ?? null,
      output: typeof end?.value === "string" ? end.value : null
    }))
    return decideLinearizability(history, model, { explanations })
  }
}
