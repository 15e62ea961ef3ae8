export { LessonBar } from "./LessonBar.tsx"
export { LessonPicker } from "./LessonPicker.tsx"
export { firstLesson, openLesson } from "./parts.ts"
