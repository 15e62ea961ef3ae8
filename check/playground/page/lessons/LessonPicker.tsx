import type { JSX } from "preact"
import { useFinished } from "../progress/store.ts"
import { useSession } from "../session/session.ts"
import { openLesson, partOf, parts } from "./parts.ts"

/** The menu of all chapters and challenges, grouped by lesson. */
export const LessonPicker = (): JSX.Element => {
  const { lesson } = useSession()
  const finished = useFinished()
  return (
    <label class="lesson-picker">
      <span>Lesson</span>
      <select value={partOf(lesson)?.id ?? ""} onChange={(event) => openLesson(event.currentTarget.value)}>
        <option value="" disabled>Choose a lesson</option>
        {parts.filter((first) => first.lesson !== undefined).map((first) => (
          <optgroup label={`${first.number}. ${first.lesson}`}>
            {parts.filter(({ number }) =>
              number === first.number
            ).map(({ challenge, id, number, title }) => (
              <option value={id}>
                {`${finished.has(id) ? "✓ " : ""}${number}. ${challenge === undefined ? "" : "Challenge: "}${title}`}
              </option>
            ))}
          </optgroup>
        ))}
      </select>
    </label>
  )
}
