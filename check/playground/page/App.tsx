/**
 * The layout. Each component fills one `.area-*` box. Sizes in pixels at 1366 × 768 (the page scales like a slide):
 *
 *     top bar      1366 × 40
 *     lesson       1350 × 64
 *     middle       1158 × 306, beside the invariants, 186 × 306
 *     timeline     1350 × 84
 *     why          1350 × 244
 *
 * Up to a width of 1000 pixels the boxes are stacked, are as high as their content, and the page scrolls.
 */
import type { JSX } from "preact"
import { CheckerDialog } from "./checker/index.ts"
import { ClusterRow } from "./cluster/ClusterRow.tsx"
import { Area } from "./frame/Area.tsx"
import { ErrorLine } from "./frame/ErrorLine.tsx"
import { Timeline } from "./frame/Timeline.tsx"
import { TopBar } from "./frame/TopBar.tsx"
import { useModelPlay } from "./frame/useModelPlay.ts"
import { Inspector } from "./inspector/index.ts"
import { ModelView } from "./layers/ModelView.tsx"
import { LessonBar, sceneOf } from "./lessons/index.ts"
import { useSession } from "./session/session.ts"
import { SimpleView } from "./stage/SimpleView.tsx"
import { Invariants } from "./why/Invariants.tsx"
import { WhyPanel } from "./why/WhyPanel.tsx"

const FullView = (): JSX.Element => (
  <>
    <Area name="middle">{useSession().node.moment.kind === "model" ? <ModelView /> : <ClusterRow />}</Area>
    <Area name="invariants">
      <Invariants />
    </Area>
    <Area name="timeline">
      <Timeline />
    </Area>
    <Area name="why">
      <WhyPanel />
    </Area>
  </>
)

export const App = (): JSX.Element => {
  const session = useSession()
  useModelPlay(session)
  const scene = sceneOf(session)
  const view = scene === undefined ? "full" : "simple"
  return (
    <>
      <TopBar view={view} />
      <main class="areas" data-view={view}>
        <Area name="lesson">
          <LessonBar />
        </Area>
        <Area name="checker">
          <CheckerDialog />
        </Area>
        {scene === undefined ? <FullView /> : <SimpleView scene={scene} />}
      </main>
      <Inspector />
      <ErrorLine />
    </>
  )
}
