import type { JSX } from "preact"
import { manualPageOf } from "../../lessonNames.ts"
import { manualUrl } from "../engine/data.ts"

/** A link to the lesson's chapter. A page on a web server cannot open local files, so it only names the chapter. */
export const ManualLink = ({ lesson }: { readonly lesson: string }): JSX.Element => {
  const page = manualPageOf(lesson)
  const number = /\d+/.exec(page)?.[0]
  const label = number === undefined ? "Introduction" : `Chapter ${number}`
  const title = `In the manual: docs/${page}`
  return manualUrl !== undefined && location.protocol === "file:"
    ? <a class="lesson-manual" href={manualUrl + page} target="_blank" title={title}>{label}</a>
    : <span class="lesson-manual" title={title}>{label}</span>
}
