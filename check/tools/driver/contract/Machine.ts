/** The rules on what a server applies and acknowledges, and on the state that its snapshots hold. */
import { author, entry, handler } from "./blame.ts"
import type { Context } from "./Context.ts"
import { type Fault, fault } from "./Fault.ts"
import { keeps } from "./members.ts"
import { type Call, entryAt, isSame, type Turn } from "./Turn.ts"

interface Proposal {
  readonly term: number
  /** `propose`, if it has not remembered the value. */
  readonly forgetter: Call | undefined
}

export class Machine {
  /** The call that has made the server's snapshot, if it has not kept the snapshot's state. */
  forgetter: Call | undefined
  readonly #context: Context
  /** The values that this server has accepted as a leader, and not yet acknowledged. */
  readonly #waiting = new Map<number, Proposal>()
  readonly #applied = new Set<number | null>()

  constructor(context: Context) {
    this.#context = context
  }

  judge(turn: Turn): Fault | undefined {
    const { after, before, op, proposed } = turn
    const { instance, sums } = this.#context
    if (proposed !== undefined && after.role === "leader") {
      this.#waiting.set(proposed, { term: after.term, forgetter: turn.remembers ? undefined : entry(turn) })
    }
    const found = op === "start" ? undefined : this.#applyFault(turn) ?? this.#acknowledgeFault(turn)
    if (op === "start" || !isSame(after.snapshot, before.snapshot)) {
      const isKept = after.snapshot[0] === 0 || keeps(instance, sums.get(after.snapshot[0])!)
      this.forgetter = isKept ? undefined : turn.changers.snapshot ?? handler(turn)
    }
    return found ?? this.#sendingFault(turn)
  }

  #applyFault(turn: Turn): Fault | undefined {
    const { after, applied, before, input } = turn
    if (applied.length === 0 && after.commit === before.commit && after.sum === before.sum) return undefined
    const isInstalled = input?.type === "InstallSnapshot" && after.commit > before.commit
    if (isInstalled && applied.length === 0 && after.snapshot[0] === after.commit) return undefined
    const broken = (action: string, call: Call | undefined): Fault =>
      fault("Fig2.A1", call ?? turn.changers.commit ?? handler(turn), action)
    let { sum } = before
    let n = 0
    for (let index = before.commit + 1; index <= after.commit; index++) {
      const known = entryAt(after, index)
        ?? (input?.type === "AppendEntries" ? input.entries[index - input.prev[0] - 1] : undefined)
        ?? entryAt(before, index)
      const value = known?.[1]
      const it = applied[n]
      if (it?.index === index && it.value === value) n++
      else if (value !== null || it?.index === index) {
        const does = it ? `applies ${it.value} at index ${it.index}` : "does not apply it"
        return broken(`commits the value ${value} at index ${index}, and ${does}`, it?.call)
      }
      this.#applied.add(value)
      this.#context.sums.set(index, sum += value ?? 0)
    }
    const extra = applied[n]
    if (extra !== undefined) {
      const why = extra.index > after.commit ? `above its commit index ${after.commit}` : "out of turn"
      return broken(`applies ${extra.value} at index ${extra.index}, ${why}`, extra.call)
    }
    if (after.sum === sum) return undefined
    const action = `has sum ${after.sum}, but its values up to index ${after.commit} add up to ${sum}`
    return broken(action, turn.changers.sum ?? applied[0]?.call)
  }

  #acknowledgeFault({ acked, after, applied }: Turn): Fault | undefined {
    for (const { call, value } of acked) {
      if (!this.#waiting.delete(value)) {
        return fault("Fig2.L2", call, `acknowledges the value ${value}, for which no client waits at this server`)
      }
      // A snapshot may have brought the value.
      if (!this.#applied.has(value) && (after.snapshot[0] === 0 || after.log.some((it) => it[1] === value))) {
        return fault("Fig2.L2", call, `acknowledges the value ${value}, which it has not applied`)
      }
    }
    for (const { call, value } of applied) {
      const proposal = this.#waiting.get(value!)
      if (proposal?.term !== after.term || after.role !== "leader") continue
      return fault(
        "Fig2.L2",
        proposal.forgetter ?? call,
        `applies its client's value ${value}, and does not acknowledge it`
      )
    }
    return undefined
  }

  #sendingFault(turn: Turn): Fault | undefined {
    for (const sending of turn.sent) {
      const { message } = sending
      if (message.type !== "InstallSnapshot") continue
      const sum = this.#context.sums.get(message.snapshot[0])
      if (sum === message.sum) continue
      const action = `sends a snapshot up to index ${message.snapshot[0]} with sum ${message.sum}, `
        + `but the values up to there add up to ${sum}`
      return fault("Compaction", this.forgetter ?? author(turn, sending), action)
    }
    return undefined
  }
}
