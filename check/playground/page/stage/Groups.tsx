/** Groups of servers: the sides of a partition, and the voters of a configuration with their majorities. */
import type { JSX } from "preact"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import { useSession } from "../session/session.ts"
import type { Drawing } from "./Drawing.ts"

interface Group {
  readonly name: "Old group" | "New group" | "Members" | "Side"
  readonly ids: ReadonlyArray<ServerId>
}

/** The groups of which the selected server needs a majority. */
const useVoters = (m: RaftMoment): ReadonlyArray<Group> => {
  const { engine, selected } = useSession()
  const voters = engine.InForce(m.servers.get(selected)!).voters.filter((ids) => ids.length > 0)
  return voters.map((ids, n) => ({ ids, name: voters.length === 1 ? "Members" : n === 0 ? "Old group" : "New group" }))
}

/** A tinted region behind each group. */
export const Regions = ({ layout: { places, r }, m, scene }: Drawing): JSX.Element => {
  const voters = useVoters(m)
  const groups = scene.shown.has("majorities") ? voters : m.partition.map((ids): Group => ({ name: "Side", ids }))
  return (
    <g>
      {groups.map(({ ids, name }) => (
        <path
          key={name + ids.join()}
          class="stage-region"
          data-group={name}
          stroke-width={2 * r + 44}
          d={`M${ids.toSorted().map((id) => `${places.get(id)!.x} ${places.get(id)!.y}`).join("L")}Z`}
        />
      ))}
    </g>
  )
}

/** How many servers of each group store the last entry of the selected server. */
export const Majorities = ({ m }: { readonly m: RaftMoment }): JSX.Element => {
  const { engine, selected } = useSession()
  const own = m.servers.get(selected)!.log
  const k = engine.lastIndex(own)
  const stores = (id: ServerId): boolean => {
    const { log } = m.servers.get(id)!
    if (k < log.lastIncludedIndex) return m.ghost.committed[k - 1]?.entry.term === engine.termAt(own, k)
    return k <= engine.lastIndex(log) && engine.termAt(log, k) === engine.termAt(own, k)
  }
  return (
    <div class="majorities">
      {useVoters(m).map(({ ids, name }) => {
        const copies = ids.filter(stores).length
        const isMajority = 2 * copies > ids.length
        return (
          <p key={name} data-group={name}>
            <b>{name === "Members" ? `Members known to ${selected}` : name}</b>{" "}
            {ids.map((id) => <span key={id} data-stores={stores(id)}>{id}</span>)}{" "}
            <small data-majority={isMajority}>
              Index {k} is on {copies} of {ids.length}: {isMajority ? "a majority" : "no majority"}
            </small>
          </p>
        )
      })}
    </div>
  )
}
