export { LessonBar } from "./LessonBar.tsx"
export { LessonPicker } from "./LessonPicker.tsx"
export { openFirstLesson } from "./parts.ts"
