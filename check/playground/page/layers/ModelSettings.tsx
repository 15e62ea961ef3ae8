/** The controls that start a new run: of another model, or with another lease. */
import type { JSX } from "preact"
import type { ModelSpec } from "../../../models/table/Table.ts"
import { useSession } from "../session/session.ts"

interface Props {
  readonly spec: ModelSpec
  /** Whether to show the model's description, for want of a picture. */
  readonly explains: boolean
}

export const ModelSettings = ({ explains, spec }: Props): JSX.Element => {
  const { edits, engine, mutant, open } = useSession()
  const start = (next: ModelSpec): void => void open({ text: engine.lineOfSpec(next), mutant, edits })
  const models = engine.loadModels().filter(({ layer, name }) => layer !== "raft" || name === spec.name)
  return (
    <>
      {explains && <span class="muted model-about" title={spec.about}>{spec.about}</span>}
      {spec.layer === "clocks" && (
        <label>
          Lease{" "}
          <select
            value={spec.settings.lease}
            onChange={({ currentTarget: { value } }) =>
              start({ ...spec, settings: { ...spec.settings, lease: Number(value) } })}
          >
            {[...new Set([1, 2, 3, 4, spec.settings.lease])]
              .map((n) => <option value={n}>{n} {n === 1 ? "tick" : "ticks"}</option>)}
          </select>
        </label>
      )}
      <label>
        Model{" "}
        <select
          value={spec.name}
          onChange={({ currentTarget: { value } }) => start(models.find(({ name }) => name === value)!)}
        >
          {[...Map.groupBy(models, ({ layer }) => layer)].map(([layer, rows]) => (
            <optgroup label={layer}>{rows.map(({ name }) => <option value={name}>{name}</option>)}</optgroup>
          ))}
        </select>
      </label>
    </>
  )
}
