/** Keyboard shortcuts. A button with `aria-keyshortcuts` is clicked by that key, and overrides the table below. */
import { positionOf } from "../lessons/position.ts"
import { sharedLength } from "../lessons/routes.ts"
import { jumpTo } from "../lessons/walk.ts"
import { back, endOf, forward, getSession, pauseAt, select, setPlaying } from "../session/session.ts"
import { nearestFork } from "./branches.ts"

const switchBranch = (by: number): void => {
  const fork = nearestFork(getSession().node)
  const child = fork?.children[fork.children.indexOf(fork.next!) + by]
  if (child !== undefined) pauseAt(child)
}

const selectServer = (id: string): void => {
  const { moment } = getSession().node
  if (moment.kind === "raft" && moment.servers.has(id)) select(id)
}

/** A lesson's first paragraph describes the state after its commands, so a run that begins with them starts there. */
const goToStart = (): void => {
  const session = getSession()
  const { route = [], routes: [start] = [] } = positionOf(session) ?? {}
  if (start !== undefined && sharedLength(start, route) === Math.min(start.length, route.length)) jumpTo(start)
  else pauseAt(session.root)
}

const actions: Readonly<Record<string, () => void>> = {
  ArrowLeft: back,
  ArrowRight: forward,
  "Shift+ArrowLeft": back,
  "Shift+ArrowRight": forward,
  ArrowUp: () => switchBranch(-1),
  ArrowDown: () => switchBranch(1),
  Home: goToStart,
  End: () => pauseAt(endOf(getSession().node)),
  Space: () => setPlaying(!getSession().playing),
  ...Object.fromEntries(Array.from("123456789", (digit) => [digit, () => selectServer(`s${digit}`)]))
}

export const shortcuts: ReadonlyArray<readonly [keys: string, effect: string]> = [
  ["← →", "Back, Next"],
  ["Shift+← Shift+→", "One step back or forward"],
  ["Home End", "First or last step"],
  ["↑ ↓", "Previous or next branch"],
  ["Space", "Play or pause"],
  ["1 … 9", "Select a server"],
  ["Tab Enter", "Reach and press any button"],
  ["Esc", "Close a dialog"]
]

export const shortcutButtons = (): Array<HTMLElement> => [
  ...document.querySelectorAll<HTMLElement>("[aria-keyshortcuts]")
]

const nameOf = ({ key, shiftKey }: KeyboardEvent): string =>
  key === " " ? "Space" : shiftKey && key.startsWith("Arrow") ? `Shift+${key}` : key

/** Whether the focused element or the browser has a use of its own for the key. */
const isTaken = (event: KeyboardEvent): boolean => {
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return true
  if (document.querySelector("dialog:modal") !== null) return true
  const has = (selector: string) => event.target instanceof Element && event.target.matches(selector)
  // A menu finds an entry by the characters that the user types.
  if (has("select")) return event.key.length === 1 || ["ArrowUp", "ArrowDown"].includes(event.key)
  return has("input, textarea") || (event.key === " " && has("button, summary, [role=button]"))
}

const onKeyDown = (event: KeyboardEvent): void => {
  if (isTaken(event)) return
  const name = nameOf(event)
  const button = shortcutButtons().find((element) =>
    element.getAttribute("aria-keyshortcuts")!.toLowerCase() === name.toLowerCase()
  )
  const action = button === undefined ? actions[name] : () => button.click()
  if (action === undefined) return
  event.preventDefault()
  action()
}

/** A menu gives up the focus after a choice, unless the user is moving through it by key. */
export const listenToKeys = (): void => {
  let keyTarget: EventTarget | null = null
  addEventListener("keydown", onKeyDown)
  addEventListener("keydown", ({ target }) => keyTarget = target)
  addEventListener("pointerdown", () => keyTarget = null)
  addEventListener("change", ({ target }) => {
    if (target instanceof HTMLSelectElement && target !== keyTarget) target.blur()
  })
}
