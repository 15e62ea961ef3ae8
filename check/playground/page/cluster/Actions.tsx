/** The bar below the cluster: Run and Step, and what the user can do to the selected server and to the network. */
import type { ComponentChildren, JSX } from "preact"
import { useState } from "preact/hooks"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import { inspectServer } from "../session/inspected.ts"
import { act, setPlaying, useSession } from "../session/session.ts"
import { actionsOn, isOffered } from "./actionsOn.ts"
import type { Action } from "./actionsOn.ts"
import { CommandButton } from "./CommandButton.tsx"
import { MembersDialog, PartitionDialog, partitionCommand, TransferDialog } from "./dialogs.tsx"
import { unlessThrown } from "./Engine.ts"
import type { Engine } from "./Engine.ts"
import { canFinishChange, scheduleOf } from "./schedule.ts"

const speeds = [0.5, 1, 3, 10]

interface TransportProps {
  readonly m: RaftMoment
  readonly speed: number
  readonly setSpeed: (speed: number) => void
}

export const Transport = ({ m, setSpeed, speed }: TransportProps): JSX.Element => {
  const { engine, node, playing } = useSession()
  const { next } = scheduleOf(engine, m)
  // Inside a recorded run, the first event opens a branch on which the cluster is on its own.
  const run = (): void => setPlaying(next !== undefined && (node.next === undefined || act(next.command)))
  return (
    <div role="group" aria-label="Time">
      <button
        type="button"
        class="primary cluster-run"
        aria-keyshortcuts="g"
        title="Let timers fire and messages arrive by themselves, from this step on"
        onClick={() => playing ? setPlaying(false) : run()}
      >
        {playing ? "Pause" : "Run"}
      </button>
      <CommandButton
        command={next?.command ?? ""}
        about={`The next event in time: ${next?.command}`}
        whyNot={next === undefined ? "no timer runs and no message is in flight" : null}
        shortcut="s"
        onDone={() => setPlaying(false)}
      >
        Step
      </CommandButton>
      <select aria-label="Speed" value={speed} onChange={(event) => setSpeed(Number(event.currentTarget.value))}>
        {speeds.map((factor) => <option key={factor} value={factor}>{factor}×</option>)}
      </select>
    </div>
  )
}

/** Tries only the rule. A whole step also checks every invariant, which is slow with long logs. */
const canHappen = (engine: Engine, m: RaftMoment, command: string): boolean =>
  unlessThrown(() => {
    const [event] = engine.eventsOf(m, command)
    return m.internal.cluster.fork(() => {}).execute(event!)
  }, true)

const ActionButtons = ({ actions, m }: { m: RaftMoment; actions: ReadonlyArray<Action> }): JSX.Element => {
  const { engine } = useSession()
  return (
    <>
      {actions.map(({ name, ...action }, n) => (
        <CommandButton key={n} {...action} whyNot={canHappen(engine, m, action.command) ? null : undefined}>
          {name}
        </CommandButton>
      ))}
    </>
  )
}

interface Props {
  readonly m: RaftMoment
  /** What the simple view has. The full view has every action. */
  readonly shown?: ReadonlySet<string>
  /** The controls at the two ends of the bar. */
  readonly first?: ComponentChildren
  readonly last?: ComponentChildren
}

export const Actions = ({ first, last, m, shown }: Props): JSX.Element => {
  const offers = (name: string): boolean => isOffered(name, shown)
  const { engine, fail, selected } = useSession()
  const [dialog, setDialog] = useState<"members" | "transfer" | "partition" | undefined>(undefined)
  const s = m.servers.get(selected) ?? m.servers.get(m.ids[0]!)!
  const isDown = m.down.has(s.id)
  const notLeader = isDown ? `${s.id} is down` : s.role === "leader" ? undefined : `${s.id} is not the leader`
  const alone = m.ids.length === 1 ? "the cluster has only one server" : undefined
  const groups = m.partition.length === 0 ? [m.ids] : m.partition
  const isIsolated = groups.some((group) => group.join() === s.id)
  const opener = (name: string, opens: typeof dialog, about: string, whyNot: string | undefined): JSX.Element => (
    <button
      type="button"
      aria-haspopup="dialog"
      aria-disabled={whyNot !== undefined}
      title={whyNot ?? about}
      onClick={() => {
        if (whyNot !== undefined) return fail(whyNot)
        setPlaying(false)
        setDialog(opens)
      }}
    >
      {name}…
    </button>
  )
  const props = { m, s, onClose: () => setDialog(undefined) }
  return (
    <section class="panel cluster-actions" aria-label="Actions">
      {first}
      <div role="group" aria-label={`Server ${s.id}`}>
        <b title="Click a server, or press its number, to select it">{s.id}</b>
        <ActionButtons m={m} actions={actionsOn(m, s).filter(({ name }) => offers(name.toLowerCase()))} />
        {offers("members") && (!isDown && canFinishChange(engine, s)
          ? (
            <CommandButton command={`finish-change ${s.id}`} about="Go on to the new configuration">
              Finish change
            </CommandButton>
          )
          : opener("Members", "members", "Change the cluster’s members", notLeader ?? alone))}
        {offers("transfer")
          && opener("Transfer", "transfer", "Transfer leadership to another server", notLeader ?? alone)}
        {offers("inspect") && (
          <button
            type="button"
            title={`Show the state of ${s.id}`}
            onClick={() => inspectServer(s.id)}
          >
            Inspect
          </button>
        )}
      </div>
      {offers("isolate") && (
        <div role="group" aria-label="Network">
          <CommandButton
            command={partitionCommand([...groups.map((group) => group.filter((id) => id !== s.id)), [s.id]])}
            about={`Cut ${s.id} off from all other servers`}
            whyNot={alone ?? (isIsolated ? `${s.id} is already isolated` : undefined)}
            shortcut="i"
          >
            Isolate
          </CommandButton>
          {offers("partition") && opener("Partition", "partition", "Split the network into groups", alone)}
          <CommandButton command="heal" about="End the partition" shortcut="h">Heal</CommandButton>
        </div>
      )}
      {last}
      {dialog === "members" && <MembersDialog {...props} />}
      {dialog === "transfer" && <TransferDialog {...props} />}
      {dialog === "partition" && <PartitionDialog {...props} />}
    </section>
  )
}
