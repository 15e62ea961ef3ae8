/** The controls that start a new run: of another model, or with another lease. */
import type { JSX } from "preact"
import type { ModelMoment } from "../../../models/ModelRun.ts"
import type { ModelSpec } from "../../../models/Table.ts"
import { useSession } from "../session/session.ts"

export const ModelSettings = ({ moment: { spec } }: { readonly moment: ModelMoment }): JSX.Element => {
  const { edits, engine, mutant, open } = useSession()
  const start = (next: ModelSpec): void => void open({ text: engine.lineOfSpec(next), mutant, edits })
  const models = engine.loadModels().filter(({ layer, name }) => layer !== "raft" || name === spec.name)
  return (
    <>
      <span class="muted model-about" title={spec.about}>{engine.lineOfSpec(spec) === `model ${spec.name}` && spec.about}</span>
      {spec.layer === "clocks" && (
        <label>
          Lease{" "}
          <select
            value={spec.settings.lease}
            onChange={(event) => start({ ...spec, settings: { ...spec.settings, lease: Number(event.currentTarget.value) } })}
          >
            {[...new Set([1, 2, 3, 4, spec.settings.lease])].map((n) => <option value={n}>{n} {n === 1 ? "tick" : "ticks"}</option>)}
          </select>
        </label>
      )}
      <label>
        Model{" "}
        <select value={spec.name} onChange={(event) => start(models.find(({ name }) => name === event.currentTarget.value)!)}>
          {[...Map.groupBy(models, ({ layer }) => layer)].map(([layer, rows]) => (
            <optgroup label={layer}>{rows.map(({ name }) => <option value={name}>{name}</option>)}</optgroup>
          ))}
        </select>
      </label>
    </>
  )
}
