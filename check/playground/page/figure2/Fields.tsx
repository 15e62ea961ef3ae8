/** The variables of a server, or the fields of the messages. Whatever the step changes or delivers is lit. */
import type { JSX } from "preact"
import type { Server } from "../../../../src/raft/Server.ts"
import type { Moment } from "../../../models/scenarios/runner/Stepper.ts"
import type { FieldGroup } from "../../figure2/Figure2.ts"
import { isDeepStrictEqual } from "../engine/isDeepStrictEqual.ts"
import { Difference, Prose } from "./Prose.tsx"

const isTouched = (moment: Moment, { type }: FieldGroup, name: string): boolean => {
  if (moment.kind !== "raft") return false
  const { event } = moment
  if (type !== undefined) return event.type === "deliver" && event.message?.type === type
  const field = name as keyof Server
  return event.steps.some(({ after, before }) => !isDeepStrictEqual(before[field], after[field]))
}

interface Props {
  readonly groups: ReadonlyArray<FieldGroup>
  readonly moment: Moment
}

export const Fields = ({ groups, moment }: Props): JSX.Element => (
  <>
    {groups.map((group) => (
      <section>
        <h3>{group.title}</h3>
        {Object.entries(group.fields).map(([name, meaning]) => (
          <p class={isTouched(moment, group, name) ? "figure2-field figure2-lit" : "figure2-field"}>
            <code class="figure2-name">{name}</code> <Prose text={meaning} />
          </p>
        ))}
        <Difference text={group.differs} />
      </section>
    ))}
  </>
)
