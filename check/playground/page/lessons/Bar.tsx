import type { ComponentChildren, JSX } from "preact"
import { back, forward, setPlaying, useSession } from "../session/session.ts"
import { ManualLink } from "./ManualLink.tsx"
import { sceneOf } from "./scene.ts"

export interface BarProps {
  readonly children: ComponentChildren
  /** The small line below the buttons. */
  readonly caption: string
  readonly tone?: "challenge" | "solved" | "plain" | undefined
  /** By default, Back and Next move by one step. */
  readonly onBack?: (() => void) | undefined
  readonly onNext?: (() => void) | undefined
  /** Buttons after the text. */
  readonly actions?: ComponentChildren
}

/** The frame of the lesson bar: Back, Next and Play, a paragraph, and further buttons. */
export const Bar = ({ actions, caption, children, onBack, onNext, tone }: BarProps): JSX.Element => {
  const session = useSession()
  const { node, playing } = session
  // The steps before a lesson's first paragraph are not part of the simple view.
  const isAtStart = node.moment.depth <= (sceneOf(session)?.since ?? 0)
  const canGoBack = onBack !== undefined || !isAtStart
  const canGoOn = onNext !== undefined || node.next !== undefined
  return (
    <section class="panel lesson-bar" data-tone={tone} aria-label="Lesson">
      <nav class="lesson-moves">
        <button class="lesson-back" aria-keyshortcuts="ArrowLeft" disabled={!canGoBack} onClick={onBack ?? back}>
          ← Back
        </button>
        <button
          aria-keyshortcuts="ArrowRight"
          class="primary lesson-next"
          disabled={!canGoOn}
          onClick={onNext ?? forward}
        >
          Next →
        </button>
        <button class="lesson-play" data-playing={playing} onClick={() => setPlaying(!playing)}>
          {playing ? "Pause" : "Play"}
        </button>
        <small class="lesson-caption">
          <span>{caption}</span> {session.lesson !== undefined && <ManualLink lesson={session.lesson} />}
        </small>
      </nav>
      <div class="lesson-text" aria-live="polite">
        <p>{children}</p>
      </div>
      <div class="lesson-actions">{actions}</div>
    </section>
  )
}
