/** A button that runs one scenario command, or says why the command can't happen. */
import type { ComponentChildren, JSX } from "preact"
import { act, fail, getSession } from "../session/session.ts"
import { unlessThrown } from "./Engine.ts"

/** Why the command can't happen at the step on screen. */
export const obstacleTo = (command: string): string | undefined => {
  const { engine, node } = getSession()
  return unlessThrown(() => engine.whyNot(node.moment, command), undefined)
}

interface Props {
  readonly command: string
  /** What the command does, for the tooltip. */
  readonly about: string
  /** Why the command can't happen; `null` if it can. Default: the stepper tries it. */
  readonly whyNot?: string | null | undefined
  readonly shortcut?: string | undefined
  readonly label?: string
  readonly onDone?: () => void
  readonly children: ComponentChildren
}

export const CommandButton = ({ about, children, command, label, onDone, shortcut, whyNot }: Props): JSX.Element => {
  const reason = whyNot === undefined ? obstacleTo(command) : whyNot ?? undefined
  // `aria-disabled` keeps the button in the tab order, so that the keyboard reaches the reason too.
  return (
    <button
      type="button"
      data-command={command}
      aria-disabled={reason !== undefined}
      aria-keyshortcuts={shortcut}
      aria-label={label}
      title={reason ?? about}
      onClick={() => reason === undefined ? act(command) && onDone?.() : fail(reason)}
    >
      {children}
    </button>
  )
}
