/**
 * The layout. Each component fills one `.area-*` box of a grid: theme.css has that of the full view, and
 * stage/simpleView.css that of the simple view. The page is designed for 1366 × 768 pixels, and scales like a slide.
 * Up to a width of 1000 pixels the boxes are stacked, are as high as their content, and the page scrolls.
 */
import type { JSX } from "preact"
import { CheckerDialog } from "./checker/index.ts"
import { ClusterRow } from "./cluster/ClusterRow.tsx"
import { Figure2Panel } from "./figure2/index.ts"
import { Area } from "./frame/Area.tsx"
import { MissingEdits } from "./frame/MissingEdits.tsx"
import { Timeline } from "./frame/Timeline.tsx"
import { TopBar } from "./frame/TopBar.tsx"
import { useModelPlay } from "./frame/useModelPlay.ts"
import { useScrolling } from "./frame/useScrolling.ts"
import { Inspector } from "./inspector/Inspector.tsx"
import { ModelView } from "./layers/ModelView.tsx"
import { LessonBar, sceneOf } from "./lessons/index.ts"
import { fail, useSession } from "./session/session.ts"
import { SimpleView } from "./stage/SimpleView.tsx"
import { Invariants } from "./why/Invariants.tsx"
import { WhyPanel } from "./why/WhyPanel.tsx"

const FullView = (): JSX.Element => {
  const isModel = useSession().node.moment.kind === "model"
  return (
    <>
      <Area name="middle">{isModel ? <ModelView /> : <ClusterRow />}</Area>
      <Area name="invariants">
        <Invariants />
      </Area>
      <Area name="timeline">
        <Timeline />
      </Area>
      <Area name="why">
        <WhyPanel />
      </Area>
      {!isModel && (
        <Area name="figure2">
          <Figure2Panel />
        </Area>
      )}
    </>
  )
}

const ErrorLine = (): JSX.Element | null => {
  const { error } = useSession()
  if (error === undefined) return null
  return (
    <div class="error-line">
      <span role="alert">{error}</span>
      <button onClick={() => fail(undefined)}>Dismiss</button>
    </div>
  )
}

export const App = (): JSX.Element => {
  const session = useSession()
  useModelPlay(session)
  const scene = sceneOf(session)
  const view = scene === undefined ? "full" : "simple"
  useScrolling(`${session.lesson} ${view}`)
  return (
    <>
      <TopBar view={view} />
      <main class="areas" data-view={view}>
        <Area name="lesson">
          {view === "simple" && <ErrorLine />}
          <LessonBar />
        </Area>
        <Area name="checker">
          <MissingEdits />
          <CheckerDialog />
        </Area>
        {scene === undefined ? <FullView /> : <SimpleView scene={scene} />}
        <Inspector />
      </main>
      {view === "full" && <ErrorLine />}
    </>
  )
}
