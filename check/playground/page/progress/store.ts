/** The student's progress, in `localStorage`. If the browser refuses storage, the progress lasts as long as the tab. */
import { useLayoutEffect, useReducer } from "preact/hooks"
import { parseProgress } from "./Progress.ts"
import type { Progress } from "./Progress.ts"

const key = "lockstep-playground-progress"
const listeners = new Set<() => void>()

/** The latest progress, if the browser has refused to store it. */
let unsaved: string | undefined

/** Reads the storage each time, because another tab may have added to it. */
export const getProgress = (): Progress => {
  try {
    return parseProgress(unsaved ?? localStorage.getItem(key))
  } catch {
    return parseProgress(null)
  }
}

export const updateProgress = (changes: Partial<Progress>): void => {
  const before = getProgress()
  const text = JSON.stringify({ ...before, ...changes })
  if (text === JSON.stringify(before)) return
  try {
    localStorage.setItem(key, text)
    unsaved = undefined
  } catch {
    unsaved = text
  }
  for (const listener of listeners) listener()
}

/** Records a chapter as finished, or a challenge as solved. */
export const markFinished = (id: string): void =>
  updateProgress({ finished: [...new Set(getProgress().finished).add(id)] })

/** The ids of the finished parts; the calling component is drawn again after each change. */
export const useFinished = (): ReadonlySet<string> => {
  const [, redraw] = useReducer<number, void>((count) => count + 1, 0)
  useLayoutEffect(() => {
    listeners.add(redraw)
    return () => void listeners.delete(redraw)
  }, [])
  return new Set(getProgress().finished)
}
