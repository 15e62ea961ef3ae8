/** The simple view: the stage, and those panels of the full view that the lesson's paragraph names. */
import type { JSX } from "preact"
import type { RaftMoment } from "../../../models/story/Moment.ts"
import { BasicActions } from "../cluster/Actions.tsx"
import { Logs } from "../cluster/Logs.tsx"
import { Messages } from "../cluster/Messages.tsx"
import { usePlayback } from "../cluster/usePlayback.ts"
import { useWidth } from "../cluster/useWidth.ts"
import { Figure2Panel } from "../figure2/index.ts"
import { Area } from "../frame/Area.tsx"
import { Timeline } from "../frame/Timeline.tsx"
import type { Scene } from "../lessons/scene.ts"
import { useSession } from "../session/session.ts"
import { Invariants } from "../why/Invariants.tsx"
import { WhyPanel } from "../why/WhyPanel.tsx"
import type { Drawing } from "./Drawing.ts"
import { layoutOf } from "./layout.ts"
import { StageClient } from "./StageClient.tsx"
import { StageServer } from "./StageServer.tsx"
import { Links, Traffic } from "./Traffic.tsx"
import { useArrival } from "./useArrival.ts"

/** A narrower stage is drawn upright. */
const UPRIGHT_WIDTH = 600

/** The large picture of the simple view. It draws the same run as the panels of the full view. */
const Stage = ({ moment, scene }: { readonly moment: RaftMoment; readonly scene: Scene }): JSX.Element => {
  const { engine, node, selected } = useSession()
  const { runs, time } = usePlayback(moment, 1)
  const [element, width] = useWidth()
  const m = useArrival(moment, !runs)
  const layout = layoutOf(m.ids, scene.shown.has("client"), width < UPRIGHT_WIDTH)
  const following = node.next?.moment.kind === "raft" ? node.next.moment : undefined
  const drawing: Drawing = { engine, scene, layout, m, coming: moment, following, time: runs ? time : undefined }
  return (
    <section class="stage" ref={element} data-runs={runs} aria-label="Cluster">
      <svg viewBox={`0 0 ${layout.width} ${layout.height}`} role="group" aria-label="Servers">
        <Links {...drawing} />
        {scene.shown.has("client") && <StageClient {...drawing} />}
        {m.ids.map((id) => <StageServer key={id} {...drawing} s={m.servers.get(id)!} isSelected={id === selected} />)}
        <Traffic {...drawing} />
      </svg>
    </section>
  )
}

export const SimpleView = ({ scene }: { readonly scene: Scene }): JSX.Element | null => {
  const { node: { moment: m }, root } = useSession()
  if (m.kind !== "raft") return null
  const { shown } = scene
  return (
    <>
      <Area name="stage">
        <Stage key={root} moment={m} scene={scene} />
      </Area>
      <Area name="below">
        {shown.has("actions") && <BasicActions m={m} />}
        {shown.has("timeline") && <Timeline />}
        {shown.has("code") && <WhyPanel />}
      </Area>
      <Area name="beside">
        {shown.has("logs") && <Logs key={root} m={m} />}
        {shown.has("messages") && <Messages m={m} />}
        {shown.has("figure2") && <Figure2Panel />}
        {shown.has("invariants") && <Invariants />}
      </Area>
    </>
  )
}
