/** The actions that need more than one click: a membership change, a leadership transfer, a partition. */
import type { JSX } from "preact"
import { useState } from "preact/hooks"
import type { Server, ServerId } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import { getSession } from "../session/session.ts"
import { Dialog } from "../widgets/Dialog.tsx"
import { CommandButton, obstacleTo } from "./CommandButton.tsx"

interface Props {
  readonly m: RaftMoment
  readonly s: Server
  readonly onClose: () => void
}

export const partitionCommand = (groups: ReadonlyArray<ReadonlyArray<ServerId>>): string =>
  `partition ${groups.filter((group) => group.length > 0).map((group) => group.join(" ")).join(" | ")}`

type Groups = ReadonlyArray<ReadonlyArray<ServerId>>

interface AssignProps extends Omit<Props, "s"> {
  readonly title: string
  readonly about: string
  readonly columns: ReadonlyArray<string>
  readonly initial: (id: ServerId) => number
  /** The command for the servers in each column; or why there is none. */
  readonly commandOf: (groups: Groups) => { command: string; whyNot: string | undefined }
}

/** A dialog in which each server is put into one column. */
const Assign = ({ about, columns, commandOf, initial, m, onClose, title }: AssignProps): JSX.Element => {
  const [chosen, choose] = useState(() => m.ids.map(initial))
  const { command, whyNot } = commandOf(columns.map((_, column) => m.ids.filter((_, n) => chosen[n] === column)))
  const reason = whyNot ?? obstacleTo(command)
  return (
    <Dialog title={title} onClose={onClose}>
      <div class="cluster-dialog">
        <p>{about}</p>
        {m.ids.map((id, n) => (
          <div key={id} role="radiogroup" aria-label={id}>
            <b>{id}</b>
            {columns.map((name, column) => (
              <label key={name}>
                <input
                  type="radio"
                  name={id}
                  checked={chosen[n] === column}
                  onChange={() => choose(chosen.with(n, column))}
                />
                {name}
              </label>
            ))}
          </div>
        ))}
        <footer>
          <CommandButton command={command} about={title} whyNot={reason ?? null} onDone={onClose}>
            {title}
          </CommandButton>
          <span class="muted" role="status">{reason ?? <code>{command}</code>}</span>
        </footer>
      </div>
    </Dialog>
  )
}

export const MembersDialog = ({ m, onClose, s }: Props): JSX.Element => {
  const { learners, voters } = getSession().engine.InForce(s)
  return (
    <Assign
      {...{ m, onClose }}
      title="Change members"
      about={"The leader first appends a joint configuration, in which each decision needs a majority of the old "
        + "voters and a majority of the new voters. A learner receives the log, but its vote does not count."}
      columns={["voter", "learner", "not a member"]}
      initial={(id) => voters.at(-1)!.includes(id) ? 0 : learners.includes(id) ? 1 : 2}
      commandOf={([voting = [], learning = []]) => ({
        command: ["change", s.id, "to", ...voting, ...learning.length === 0 ? [] : ["learners", ...learning]].join(" "),
        whyNot: voting.length === 0 ? "a configuration needs at least one voter" : undefined
      })}
    />
  )
}

export const PartitionDialog = ({ m, onClose, s }: Props): JSX.Element => (
  <Assign
    {...{ m, onClose }}
    title="Partition"
    about="Messages arrive only between servers of the same group, until you press Heal."
    columns={Array.from({ length: Math.max(3, m.partition.length) }, (_, n) => `group ${n + 1}`)}
    initial={(id) =>
      m.partition.length > 0 ? m.partition.findIndex((group) => group.includes(id)) : Number(id !== s.id)}
    commandOf={(groups) => ({
      command: partitionCommand(groups),
      whyNot: groups.some((group) => group.length === m.ids.length) ? "all servers are in one group" : undefined
    })}
  />
)

export const TransferDialog = ({ m, onClose, s }: Props): JSX.Element => (
  <Dialog title="Transfer leadership" onClose={onClose}>
    <div class="cluster-dialog">
      <p>{s.id} sends TimeoutNow to a voter whose log is complete. That voter starts an election at once.</p>
      {m.ids.filter((id) => id !== s.id).map((id) => {
        const command = `transfer ${s.id} to ${id}`
        return (
          <div key={id}>
            <CommandButton command={command} about={command} onDone={onClose}>To {id}</CommandButton>
            <span class="muted">{obstacleTo(command)}</span>
          </div>
        )
      })}
    </div>
  </Dialog>
)
