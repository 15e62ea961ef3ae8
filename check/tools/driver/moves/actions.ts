/** A run's steps without the ids of messages, so that a step keeps its meaning when earlier steps are deleted. */
import type { ServerId, Step } from "../adapter/protocol.ts"
import type { Exchange, Run } from "../run/Run.ts"

/** A message: the one that the action `sentAt` sends, or else a similar one on the same link. */
export interface MessageName {
  readonly from: ServerId
  readonly to: ServerId
  readonly text: string
  /** The `label` of the sending action; 0 for a step that the run has added, such as a first start. */
  readonly sentAt: number
  /** The position among the messages that this action sends on the link, from 0. */
  readonly position: number
}

export type Action =
  & { readonly label: number }
  & (
    | Exclude<Step, { readonly op: "deliver" | "lose" }>
    | { readonly op: "deliver" | "lose"; readonly message: MessageName; readonly keep?: boolean }
  )

/** The names of a run's messages, by id. */
class Names extends Map<number, MessageName> {
  readonly #counts = new Map<string, number>()

  add({ step: { server: from }, outcome, entailed }: Exchange, label: number): void {
    const sentAt = entailed ? 0 : label
    for (const { id, to, text } of outcome.sent) {
      const source = `${from} ${to} ${sentAt}`
      const position = this.#counts.get(source) ?? 0
      this.#counts.set(source, position + 1)
      this.set(id, { from, to, text, sentAt, position })
    }
  }
}

/** The actions that repeat a run. An action's label is the position of its step in the transcript. */
export const actionsOf = ({ transcript }: Run): Array<Action> => {
  const names = new Names()
  return transcript.flatMap((exchange, label): Array<Action> => {
    const { step, entailed } = exchange
    names.add(exchange, label)
    if (entailed) return []
    if (step.op !== "deliver" && step.op !== "lose") return [{ label, ...step }]
    const keep = step.op === "deliver" && step.keep === true
    return [{ label, op: step.op, message: names.get(step.id)!, ...keep && { keep } }]
  })
}

const keyOf = ({ from, to, sentAt, position }: MessageName): string => `${from} ${to} ${sentAt} ${position}`

/** By convention, a message's text begins with its type. */
export const kindOf = (text: string): string => /[a-z_]*/i.exec(text)![0]

/** The actions that a run could not take. */
export interface Skipped {
  /** Their message doesn't exist. */
  readonly missing: Array<Action>
  /** The adapter's traits don't allow them. */
  readonly forbidden: Array<Action>
}

/** Executes actions until a rule is violated. */
export const perform = async (run: Run, actions: ReadonlyArray<Action>): Promise<Skipped> => {
  const skipped: Skipped = { missing: [], forbidden: [] }
  const wanted = new Set(actions.flatMap((action) => "message" in action ? [keyOf(action.message)] : []))
  const names = new Names()
  for (const exchange of run.transcript) names.add(exchange, 0)
  for (const action of actions) {
    if (run.violation) break
    const since = run.transcript.length
    if ("message" in action) {
      const name = action.message
      const link = run.inFlight.filter(({ from, to }) => from === name.from && to === name.to)
      const similar = link.filter(({ text }) => kindOf(text) === kindOf(name.text))
      const spare = similar.filter(({ id }) => !wanted.has(keyOf(names.get(id)!)))
      const message = similar.find(({ id }) => keyOf(names.get(id)!) === keyOf(name))
        ?? spare.find(({ text }) => text === name.text) ?? spare.at(-1)
      if (message === undefined) {
        skipped.missing.push(action)
        continue
      }
      if (action.op === "lose") await run.lose(message)
      else {
        const ahead = run.traits.transport === "connections" ? link.slice(0, link.indexOf(message)) : []
        for (const next of [...ahead, message]) if (!run.violation) await run.deliver(next, action.keep)
      }
    } else {
      const { label: _, ...step } = action
      await run.do(step)
    }
    if (run.transcript.length === since) skipped.forbidden.push(action)
    for (const exchange of run.transcript.slice(since)) names.add(exchange, action.label)
  }
  return skipped
}
