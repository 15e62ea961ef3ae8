/** The simple view: the stage, and those panels of the full view that the lesson's paragraph names. */
import type { JSX } from "preact"
import { BasicActions } from "../cluster/Actions.tsx"
import { Logs } from "../cluster/Logs.tsx"
import { Messages } from "../cluster/Messages.tsx"
import { Figure2Panel } from "../figure2/index.ts"
import { Area } from "../frame/Area.tsx"
import { Timeline } from "../frame/Timeline.tsx"
import type { Scene } from "../lessons/scene.ts"
import { useSession } from "../session/session.ts"
import { Invariants } from "../why/Invariants.tsx"
import { WhyPanel } from "../why/WhyPanel.tsx"
import { Stage } from "./Stage.tsx"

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
