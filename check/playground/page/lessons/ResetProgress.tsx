import type { JSX } from "preact"
import { firstLesson, openLesson } from "./parts.ts"
import { noProgress } from "../progress/Progress.ts"
import { updateProgress } from "../progress/store.ts"

const reset = (): void => {
  if (!confirm("Clear the marks of all chapters and challenges, and return to the first lesson?")) return
  updateProgress(noProgress)
  openLesson(firstLesson)
}

export const ResetProgress = (): JSX.Element => <button onClick={reset}>Reset progress</button>
