import type { JSX } from "preact"
import { openChecker } from "./store.ts"

export const CheckerButton = (): JSX.Element => (
  <button class="primary checker-button" aria-keyshortcuts="m" onClick={openChecker}>Run the model checker</button>
)
