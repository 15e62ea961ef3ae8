/** What the inspector shows: a message, the selected server, or nothing. */
import { useLayoutEffect, useReducer } from "preact/hooks"
import type { Message } from "../../../../src/raft/Message.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { getSession, select } from "./session.ts"

export type Subject =
  | { readonly kind: "server" }
  | { readonly kind: "message"; readonly position: number; readonly message: Message }

let subject: Subject | undefined
let listener: (() => void) | undefined

const show = (next: Subject | undefined): void => {
  subject = next
  listener?.()
}

export const closeInspector = (): void => show(undefined)

/** Selects the server and shows its state. The inspector then follows the steps and the selection. */
export const inspectServer = (id: ServerId): void => {
  select(id)
  show({ kind: "server" })
}

/** Shows the message at this position of the moment's `sent`. */
export const inspectMessage = (position: number): void => {
  const { moment } = getSession().node
  if (moment.kind === "raft") show({ kind: "message", position, message: moment.sent[position]! })
}

export const useSubject = (): Subject | undefined => {
  const [, redraw] = useReducer<number, void>((count) => count + 1, 0)
  useLayoutEffect(() => {
    listener = () => redraw()
    return () => void (listener = undefined)
  }, [])
  return subject
}
