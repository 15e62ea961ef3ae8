import type { JSX } from "preact"
import { getSession, open } from "../session/session.ts"
import { Dialog } from "../widgets/Dialog.tsx"

/** The setup commands of a scenario, without and with a number. */
const switches = [
  ["pre-vote", "PreVote", "A server asks whether it could win before it starts an election."],
  ["check-quorum", "CheckQuorum", "A leader steps down when no quorum replies."],
  ["apply-alone", "Separate apply", "Applying a committed entry is a step of its own."]
] as const

const limits = [
  ["batch-bytes", "Batch size", "Bytes of entries in one AppendEntries. With 1, entries travel singly."],
  ["in-flight", "Entries in flight", "Unacknowledged entries per follower (flow control)."],
  ["chunk-size", "Snapshot chunk", "Records in one InstallSnapshot."]
] as const

const setupOf = (form: FormData): string => {
  const members = Number(form.get("members"))
  const spares = Number(form.get("spares"))
  return [
    `servers ${members + spares}`,
    ...(spares === 0 ? [] : [`first ${Array.from({ length: members }, (_, n) => `s${n + 1}`).join(" ")}`]),
    ...switches.flatMap(([verb]) => form.has(verb) ? [verb] : []),
    ...limits.flatMap(([verb]) => form.get(verb) ? [`${verb} ${Number(form.get(verb))}`] : [])
  ].join("\n")
}

const Field = (props: { name: string; text: string; children: JSX.Element }): JSX.Element => (
  <label>
    <b>{props.name}</b>
    {props.children}
    <span class="muted">{props.text}</span>
  </label>
)

export const NewClusterDialog = ({ onClose }: { readonly onClose: () => void }): JSX.Element => {
  const start = (event: SubmitEvent) => {
    event.preventDefault()
    const { edits, mutant } = getSession()
    open({ text: setupOf(new FormData(event.target as HTMLFormElement)), mutant, edits })
    onClose()
  }
  return (
    <Dialog title="New cluster" onClose={onClose}>
      <form class="new-cluster" onSubmit={start}>
        <Field name="Servers" text="The voters of the first configuration.">
          <input name="members" type="number" min={1} max={6} defaultValue="5" required />
        </Field>
        <Field name="Spare servers" text="Further servers, for a membership change to add.">
          <input name="spares" type="number" min={0} max={3} defaultValue="0" required />
        </Field>
        {switches.map(([verb, name, text]) => (
          <Field {...{ name, text }}>
            <input name={verb} type="checkbox" />
          </Field>
        ))}
        {limits.map(([verb, name, text]) => (
          <Field {...{ name, text }}>
            <input name={verb} type="number" min={1} max={999999999} placeholder="default" />
          </Field>
        ))}
        <div class="dialog-buttons">
          <button class="primary">Start</button>
        </div>
      </form>
    </Dialog>
  )
}
