/** The simple view: the stage, and those panels of the full view that the lesson's paragraph names. */
import type { JSX } from "preact"
import { useLayoutEffect } from "preact/hooks"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import { invariantTexts } from "../../../models/table/invariantTexts.ts"
import { Actions } from "../cluster/Actions.tsx"
import { ClientHistory, Clients } from "../cluster/Clients.tsx"
import { Logs } from "../cluster/Logs.tsx"
import { Messages } from "../cluster/Messages.tsx"
import { usePlayback } from "../cluster/usePlayback.ts"
import { useSize } from "../cluster/useSize.ts"
import { Figure2Panel } from "../figure2/index.ts"
import { Area } from "../frame/Area.tsx"
import { Timeline } from "../frame/Timeline.tsx"
import { ModelView } from "../layers/ModelView.tsx"
import type { Scene } from "../lessons/scene.ts"
import { closeInspector } from "../session/inspected.ts"
import { useSession } from "../session/session.ts"
import { Invariants } from "../why/Invariants.tsx"
import { WhyPanel } from "../why/WhyPanel.tsx"
import { ClientTimeline } from "./ClientTimeline.tsx"
import type { Drawing } from "./Drawing.ts"
import { Majorities, Regions } from "./Groups.tsx"
import { layoutOf, layoutWithRequests, shapeOf } from "./layout.ts"
import { Rows } from "./Rows.tsx"
import { StageClient } from "./StageClient.tsx"
import { StageRequests } from "./StageRequests.tsx"
import { StageServer } from "./StageServer.tsx"
import { StageSessions } from "./StageSessions.tsx"
import { Links, Traffic } from "./Traffic.tsx"
import { useArrival } from "./useArrival.ts"

/** The large picture of the simple view. It draws the same run as the panels of the full view. */
const Stage = ({ moment, scene }: { readonly moment: RaftMoment; readonly scene: Scene }): JSX.Element => {
  const { engine, node, selected } = useSession()
  const { runs, time } = usePlayback(moment, 1)
  const [element, width, height] = useSize()
  const m = useArrival(moment, !runs)
  const shape = shapeOf(width, height, scene.shown)
  const [hasRequests, hasSessions] = [scene.shown.has("requests"), scene.shown.has("sessions")]
  const layout = hasRequests
    ? layoutWithRequests(m.ids, hasSessions, shape)
    : layoutOf(m.ids, scene.shown, shape)
  const following = node.next?.moment.kind === "raft" ? node.next.moment : undefined
  const drawing: Drawing = { engine, scene, layout, m, coming: moment, following, time: runs ? time : undefined }
  return (
    <section class="stage" ref={element} data-runs={runs} aria-label="Cluster">
      <svg viewBox={`0 0 ${layout.width} ${layout.height}`} role="group" aria-label="Servers">
        <Regions {...drawing} />
        <Links {...drawing} />
        {scene.shown.has("client") && <StageClient {...drawing} />}
        {hasRequests && <StageRequests {...drawing} />}
        {m.ids.map((id) => <StageServer key={id} {...drawing} s={m.servers.get(id)!} isSelected={id === selected} />)}
        {hasSessions
          && m.ids.map((id) => !m.down.has(id) && <StageSessions key={id} {...drawing} s={m.servers.get(id)!} />)}
        <Traffic {...drawing} />
      </svg>
    </section>
  )
}

/** The rows change when the stage does: after the message has arrived. */
const State = ({ moment, scene: { shown } }: { readonly moment: RaftMoment; readonly scene: Scene }): JSX.Element => {
  const m = useArrival(moment, !useSession().playing)
  return (
    <>
      <Rows m={m} shown={shown} />
      {shown.has("majorities") && <Majorities m={m} />}
    </>
  )
}

/** A violation is in view without the panel of the invariants. */
const Violations = ({ names }: { readonly names: ReadonlyArray<string> }): JSX.Element => (
  <p class="stage-violations" role="status">
    ✕ Violated: {names.map((name, n) => <b key={name} title={invariantTexts[name]}>{n > 0 && ", "}{name}</b>)}
  </p>
)

export const SimpleView = ({ scene }: { readonly scene: Scene }): JSX.Element => {
  const { node: { moment: m }, root } = useSession()
  const { shown } = scene
  // The inspector would cover the panel that the next paragraph explains.
  useLayoutEffect(closeInspector, [[...shown].join()])
  const isRaft = m.kind === "raft"
  const hasRequests = isRaft && shown.has("clients") && shown.has("actions") && m.clients.size > 0
  return (
    <>
      <Area name="violations">{m.violated.length > 0 && <Violations names={m.violated} />}</Area>
      <Area name="stage">
        {isRaft ? <Stage key={root} moment={m} scene={scene} /> : shown.has("model") && <ModelView shown={shown} />}
      </Area>
      <Area name="state">{isRaft && shown.has("rows") && <State key={root} moment={m} scene={scene} />}</Area>
      <Area name="below">
        {isRaft && shown.has("history") && <ClientTimeline key={root} moment={m} hasStars={shown.has("stars")} />}
        {isRaft && shown.has("actions") && <Actions m={m} shown={shown} />}
        {shown.has("timeline") && <Timeline />}
        {shown.has("code") && <WhyPanel />}
      </Area>
      <Area name="beside">
        {isRaft && shown.has("logs") && <Logs key={root} m={m} />}
        {isRaft && shown.has("messages") && <Messages m={m} />}
        {isRaft && shown.has("clients")
          && (hasRequests ? <Clients m={m} hasHistory={!shown.has("history")} /> : <ClientHistory m={m} />)}
        {shown.has("figure2") && <Figure2Panel />}
        {shown.has("invariants") && <Invariants />}
      </Area>
    </>
  )
}
