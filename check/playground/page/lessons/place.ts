/** Records the paragraph on screen, and returns to it at the next visit. */
import { openLesson, partOf } from "./parts.ts"
import { positionOf } from "./position.ts"
import { jumpTo } from "./walk.ts"
import { getSession, subscribe } from "../session/session.ts"
import type { Node } from "../session/session.ts"
import { getProgress, markFinished, updateProgress } from "../progress/store.ts"

/** The run in which the student was last seen before the chapter's last paragraph. */
let reading: Node | undefined

const record = (): void => {
  const session = getSession()
  const position = positionOf(session)
  if (position === undefined || position.index < 0) return
  const { index, part, routes } = position
  const isChapter = part.challenge === undefined
  // A challenge resumes at its task: its other paragraphs are the solution.
  updateProgress({ place: { part: part.id, paragraph: isChapter ? index : 0 } })
  // A chapter that opens at its end, as it does after Back or from a link, has not been read.
  if (index < routes.length - 1) reading = session.root
  else if (isChapter && reading === session.root) markFinished(part.id)
}

/** Records each later move. The microtask skips the steps that an action only passes through, as a link does. */
export const trackProgress = (): void => void subscribe(() => queueMicrotask(record))

/** Opens the recorded paragraph, and returns whether this version of the page has its part. */
export const resumeLesson = (): boolean => {
  const { place } = getProgress()
  if (place === undefined || partOf(place.part) === undefined) return false
  openLesson(place.part)
  const position = positionOf(getSession())
  const route = position?.part.challenge === undefined ? position?.routes[place.paragraph] : undefined
  if (route !== undefined) jumpTo(route)
  return true
}
