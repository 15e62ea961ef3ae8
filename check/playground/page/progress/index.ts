export { resumeLesson, trackProgress } from "./place.ts"
export { ResetProgress } from "./ResetProgress.tsx"
export { markFinished, useFinished } from "./store.ts"
