import type { JSX } from "preact"
import { chapterLabel, chapterOf } from "../../lessonNames.ts"
import { manualUrl } from "../engine/data.ts"
import { useSession } from "../session/session.ts"
import type { Session } from "../session/session.ts"
import { partOf } from "./parts.ts"
import { positionOf } from "./position.ts"

/** Whether the stored progress leads back to the screen. It has no steps of the student's own, and no changed rules. */
const isResumable = (session: Session): boolean => {
  const position = positionOf(session)
  return position !== undefined && (position.part.challenge === undefined ? position.index >= 0 : position.index === 0)
}

/** A link to the lesson's section of its chapter. A page that is not part of a site only names the chapter. */
export const ManualLink = ({ lesson }: { readonly lesson: string }): JSX.Element | null => {
  const session = useSession()
  const chapter = chapterOf(lesson)
  if (chapter === undefined) return null
  const label = chapterLabel(chapter)
  if (manualUrl === undefined) {
    return <span class="lesson-manual" title={`In the manual: docs/learn/${chapter}.md`}>{label}</span>
  }
  const opening = isResumable(session) ? {} : { target: "_blank" }
  const href = `${manualUrl}learn/${chapter}.html#${partOf(lesson)?.section ?? ""}`
  return <a class="lesson-manual" href={href} title="Read it in the course" {...opening}>{label}</a>
}
