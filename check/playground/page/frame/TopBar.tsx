import type { JSX } from "preact"
import { BugPicker } from "../checker/BugPicker.tsx"
import { CheckerButton } from "../checker/CheckerButton.tsx"
import { LessonPicker } from "../lessons/LessonPicker.tsx"

export const TopBar = (): JSX.Element => (
  <header class="top-bar">
    <h1>Lockstep <span>Playground</span></h1>
    <LessonPicker />
    <BugPicker />
    <CheckerButton />
  </header>
)
