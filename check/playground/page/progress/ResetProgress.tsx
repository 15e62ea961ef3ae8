import type { JSX } from "preact"
import { firstLesson, openLesson } from "../lessons/parts.ts"
import { noProgress } from "./Progress.ts"
import { updateProgress } from "./store.ts"

const reset = (): void => {
  if (!confirm("Clear the marks of all chapters and challenges, and return to the first lesson?")) return
  updateProgress(noProgress)
  openLesson(firstLesson)
}

export const ResetProgress = (): JSX.Element => <button onClick={reset}>Reset progress</button>
