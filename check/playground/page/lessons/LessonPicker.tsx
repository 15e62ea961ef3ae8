import type { JSX } from "preact"
import { chapterLabel, chapterNames, chapterOf } from "../../lessonNames.ts"
import { useFinished } from "../progress/store.ts"
import { useSession } from "../session/session.ts"
import { openLesson, partOf, parts } from "./parts.ts"

const subjectOf = (chapter: string): string =>
  chapter.replace(/^\d+-/, "").replaceAll("-", " ").replace(/^./, (letter) => letter.toUpperCase())

/** The menu of all chapters and challenges, grouped by the chapters of the course. */
export const LessonPicker = (): JSX.Element => {
  const { lesson } = useSession()
  const finished = useFinished()
  return (
    <label class="lesson-picker">
      <span>Lesson</span>
      <select value={partOf(lesson)?.id ?? ""} onChange={(event) => openLesson(event.currentTarget.value)}>
        <option value="" disabled>Choose a lesson</option>
        {chapterNames.map((name) => (
          <optgroup label={`${chapterLabel(name)}: ${subjectOf(name)}`}>
            {parts.filter(({ id }) => chapterOf(id) === name).map(({ challenge, id, title }) => (
              <option value={id}>
                {`${finished.has(id) ? "✓ " : ""}${challenge === undefined ? "" : "Challenge: "}${title}`}
              </option>
            ))}
          </optgroup>
        ))}
      </select>
    </label>
  )
}
