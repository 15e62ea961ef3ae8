/** Makes a message in a picture open the inspector, by mouse, touch or keyboard. */
import type { SVGAttributes } from "preact"
import type { RaftMoment } from "../../../models/story/Moment.ts"
import { messageLabel } from "./labels.ts"
import { inspectMessage } from "../session/inspected.ts"

export const inspectable = (m: RaftMoment, position: number): SVGAttributes<SVGGElement> => {
  const message = m.sent[position]!
  return {
    "aria-label": `Inspect ${messageLabel(message).name} from ${message.source} to ${message.dest}`,
    role: "button",
    tabindex: 0,
    onClick: () => inspectMessage(position),
    onKeyDown: (event: KeyboardEvent): void => {
      if (event.key !== "Enter" && event.key !== " ") return
      event.preventDefault()
      inspectMessage(position)
    }
  }
}
