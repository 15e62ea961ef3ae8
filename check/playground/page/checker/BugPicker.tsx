import type { JSX } from "preact"
import { offeredBugs, topicOf } from "../../search/bugs.ts"
import { data } from "../engine/data.ts"
import { useSession } from "../session/session.ts"

const bugs = offeredBugs(data)
const edited = "(edited)"

/**
 * Chooses the rules: those of the sources, or a mutant of the zoo. A choice discards the user's edits. The page is built
 * from sources that may have been edited, so it does not call their rules correct.
 */
export const BugPicker = (): JSX.Element => {
  const { edits, mutant, setRules } = useSession()
  const isEdited = Object.keys(edits).length > 0
  // A link or a scenario may name a mutant that the model checker cannot show.
  const other = data.mutants.filter(({ id }) => id === mutant && !bugs.some((bug) => bug.id === id))
  return (
    <label class="checker-picker">
      <span>Rules</span>
      <select
        class={isEdited || mutant !== undefined ? "checker-changed" : ""}
        value={isEdited ? edited : mutant ?? ""}
        onChange={({ currentTarget }) => setRules({ mutant: currentTarget.value || undefined, edits: {} })}
      >
        <option value="">As in src/ (choose a bug to inject)</option>
        {isEdited && <option value={edited}>Your edit{mutant !== undefined && ` of bug ${mutant}`}</option>}
        {[...Map.groupBy([...bugs, ...other], topicOf)].map(([topic, some]) => (
          <optgroup key={topic} label={topic}>
            {some.map(({ id, title }) => <option key={id} value={id}>Bug {id}: {title}</option>)}
          </optgroup>
        ))}
      </select>
    </label>
  )
}
