/** The coordinators of two-phase commit with their phases, their next requests, and the shards with their locks. */
import type { CSSProperties, JSX } from "preact"
import type { Coordinator, Phase } from "../../../../src/shards/Coordinator.ts"
import type { Store } from "../../../../src/shards/Ledger.ts"
import type { ModelMoment } from "../../../models/scenarios/runner/ModelRun.ts"
import type { TransactionsWorld } from "../../../models/shards/Transactions.ts"
import type { TransactionsSpec } from "../../../models/table/Table.ts"
import { useSession } from "../session/session.ts"
import { PersonIcon } from "../widgets/Person.tsx"

interface Props {
  readonly moment: ModelMoment
  readonly spec: TransactionsSpec
}

/** The phases to show: those of a commit, with `settle` and `abort` in the places of the phases that they replace. */
const phasesOf = (machine: Coordinator | null): ReadonlyArray<Phase> => {
  const decision = machine?.phase === "settle" ? "settle" : "decide"
  const fails = machine?.phase === "abort" || machine?.outcome === "aborted" || machine?.outcome === "mismatch"
  return fails ? ["prepare", "abort", "done"] : ["prepare", decision, "commit", "forget", "done"]
}

const pairs = (all: ReadonlyArray<readonly [string, string | null]>): string =>
  all.map(([key, value]) => `${key} = ${value}`).join(", ")

/** The horizontal centre of box `n` of `count`, in percent. */
const centre = (n: number, count: number): number => (n + .5) * 100 / count

export const TransactionPicture = ({ moment, spec }: Props): JSX.Element => {
  const { engine } = useSession()
  const { clientOfTransaction, tableEntries, wantedBy } = engine
  const bounds = engine.transactionBounds(spec)
  const world = moment.world.actors[0] as TransactionsWorld
  const before = (moment.step?.before ?? world) as TransactionsWorld
  const names = Object.keys(world.machines).sort()
  const colour = (name: string): CSSProperties => ({ "--term": `var(--term-${[1, 4, 3, 6][names.indexOf(name) % 4]})` })

  const coordinator = (name: string): JSX.Element => {
    const [machine, call] = [world.machines[name]!, world.calls[name]]
    const task = name === "recovery"
      ? machine === null ? "idle" : `finishes the transaction of ${clientOfTransaction(bounds, machine.id)}`
      : call
      ? `${call.from.length > 0 ? `if ${pairs(call.from)}: ` : ""}${pairs(call.to)}`
      : "no transaction yet"
    return (
      <div class={moment.step?.actor === name ? "txn-box changed" : "txn-box"} style={colour(name)}>
        <h3>
          {name === "recovery" ? "Recovery" : (
            <span class="txn-client">
              <PersonIcon /> Client {name}
            </span>
          )}
          {call && machine && machine.outcome !== "pending" && <span class="txn-tag">{machine.outcome}</span>}
        </h3>
        <div class={call || machine ? undefined : "muted"}>{task}</div>
        <ol class="txn-phases">
          {phasesOf(machine).map((phase) => (
            <li aria-current={phase === machine?.phase ? "step" : undefined}>{phase}</li>
          ))}
        </ol>
      </div>
    )
  }

  const shard = (store: Store, n: number): JSX.Element => {
    const { intents, records } = store.ledger
    const values = new Map(tableEntries(store.kv.data))
    const key = (name: string): JSX.Element => {
      const [id, intent] = tableEntries(intents).find(([, { held }]) => held.some(([locked]) => locked === name)) ?? []
      const [owner, write] = [id && clientOfTransaction(bounds, id), intent?.to.find(([written]) => written === name)]
      return (
        <div class="txn-key">
          <code>{name} = {values.get(name) ?? "null"}</code>
          {owner && (
            <span class="txn-tag" style={colour(owner)}>locked by {owner}{write && `, to write ${write[1]}`}</span>
          )}
        </div>
      )
    }
    const isChanged = JSON.stringify(store) !== JSON.stringify(before.stores[n])
    return (
      <div class={isChanged ? "txn-box changed" : "txn-box"} data-shard={n + 1}>
        <h3>
          Shard {n + 1}
          {tableEntries(records).map(([id]) => clientOfTransaction(bounds, id))
            .map((owner) => <span class="txn-tag" style={colour(owner)}>✓ commit record of {owner}</span>)}
        </h3>
        {Object.keys(spec.shardOf).filter((name) => spec.shardOf[name] === n + 1).map(key)}
      </div>
    )
  }

  const arrows = names.flatMap((name, n) =>
    wantedBy(world.machines[name]!).map(({ shard: to, type }) => {
      const [from, end] = [centre(n, names.length), centre(to - 1, world.stores.length) + (n - 1) * 6]
      return (
        <g style={colour(name)}>
          <line x1={`${from}%`} y1="0" x2={`${end}%`} y2="92%" />
          <circle cx={`${end}%`} cy="92%" r="4" />
          <text x={`${(from + end) / 2}%`} y="50%">next: {type}</text>
        </g>
      )
    })
  )
  const committed = Object.entries(engine.Cells(bounds, world))
    .map(([key, { value }]) => [key, value] as const)
  return (
    <div class="txn-picture">
      <div class="txn-row">{names.map(coordinator)}</div>
      <svg class="txn-arrows">{arrows}</svg>
      <div class="txn-row">{world.stores.map(shard)}</div>
      <footer>
        <span class="muted">The committed state, across all shards:</span> <code>{pairs(committed)}</code>
        {world.backup !== null && <span class="muted">A backup exists.</span>}
      </footer>
    </div>
  )
}
