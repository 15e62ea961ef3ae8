/** The chapters and challenges of all lessons, in order. */
import { data } from "../engine/data.ts"
import { getSession, open } from "../session/session.ts"
import { parseLesson } from "./parseLesson.ts"
import type { Part } from "./parseLesson.ts"
import { routesOf } from "./routes.ts"
import { jumpTo } from "./walk.ts"

export const parts: ReadonlyArray<Part> = Object.entries(data.lessons).map(([id, text]) => parseLesson(id, text))

export const partOf = (id: string | undefined): Part | undefined => parts.find((part) => part.id === id)

/** Opens a part at its first paragraph. The solution of a challenge stays out of the timeline. */
export const openLesson = (id: string): void => {
  const part = partOf(id)!
  const { scenario } = part.paragraphs.at(part.challenge === undefined ? -1 : 0)!
  if (!open({ text: scenario, lesson: id, name: `${id}.txt` })) return
  jumpTo(routesOf(part, getSession().engine)[0]!)
}

export const firstLesson = "00a-one-server"

export const nextPart = (part: Part): Part | undefined => parts[parts.indexOf(part) + 1]

/** Opens the part before `part`: a chapter at its last paragraph, and a challenge at its task. */
export const wayBack = (part: Part): (() => void) | undefined => {
  const previous = parts[parts.indexOf(part) - 1]
  if (previous === undefined) return undefined
  return () => {
    openLesson(previous.id)
    if (previous.challenge === undefined) jumpTo(routesOf(previous, getSession().engine).at(-1)!)
  }
}
