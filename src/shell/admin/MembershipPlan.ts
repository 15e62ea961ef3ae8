/**
 * Plans the next membership change towards an administrator's goal. Each step is derived from the leader's current
 * configuration, so a retry after any failure resumes where the cluster is, and returns at once if the goal is reached.
 */
import type { ServerId } from "../../raft/Server.ts"
import { diskOf, serverNameOf } from "../../wire/ServerAddresses.ts"
import type { MembersStatus, Wish } from "../replica/MembershipStatus.ts"

/** An administrator's goal. A target is a server name or, if the server has had several disks, the id of one disk. */
export type Aim =
  /** Adds a server. `place` is in the format of `placeText`. A `learner` does not become a voter. */
  | { readonly type: "add"; readonly id: ServerId; readonly place: string; readonly learner: boolean }
  | { readonly type: "promote" | "remove"; readonly ids: ReadonlyArray<ServerId> }
  /** Changes the addresses of a member to `place`. */
  | { readonly type: "move"; readonly id: ServerId; readonly place: string }
  /** Replaces all other disks of the same server with `by`. */
  | { readonly type: "replace"; readonly by: ServerId; readonly place: string }

export type Next =
  | { readonly type: "done" }
  /** `does` and `until` are descriptions for the operator. */
  | { readonly type: "change"; readonly wish: Wish; readonly does: string }
  /** `learners`: those that must catch up first. */
  | { readonly type: "wait"; readonly until: string; readonly learners?: ReadonlyArray<ServerId> }
  | { readonly type: "refused"; readonly reason: string }

const done: Next = { type: "done" }
const refused = (reason: string): Next => ({ type: "refused", reason })

const without = (ids: ReadonlyArray<ServerId>, some: ReadonlyArray<ServerId>) => ids.filter((id) => !some.includes(id))
const withAll = (ids: ReadonlyArray<ServerId>, some: ReadonlyArray<ServerId>) => [...new Set([...ids, ...some])].sort()

/** The ids that a name refers to: `s2` means every disk of that server in the cluster, `s2.2` only that disk. */
export const meant = (name: ServerId, members: ReadonlyArray<ServerId>): ReadonlyArray<ServerId> =>
  members.filter((id) => id === name || serverNameOf(id) === name)

const goes = (ids: ReadonlyArray<ServerId>): string => ids.length === 1 ? "goes" : "go"
const list = (ids: ReadonlyArray<ServerId>): string => ids.join(", ")

export const nextStep = (
  goal: Aim,
  { caughtUp, changing, configuration: { learners, places, voters: groups } }: MembersStatus
): Next => {
  if (changing || groups.length > 1) return { type: "wait", until: "the pending membership change is complete" }
  const voters = groups[0]!
  const members = [...voters, ...learners]

  const change = (does: string, to: Partial<Wish>): Next => ({
    type: "change",
    does,
    wish: { voters, learners, ...to }
  })
  const join = (id: ServerId, place: string): Next =>
    change(`${id} becomes a learner`, { learners: withAll(learners, [id]), places: { [id]: place } })
  /**
   * Promotes learners once they have caught up; otherwise a quorum might have to wait for them. The same change removes
   * the servers in `gone`.
   */
  const promote = (ids: ReadonlyArray<ServerId>, gone: ReadonlyArray<ServerId> = []): Next => {
    const lagging = ids.filter((id) => !caughtUp.includes(id))
    const until = `${list(lagging)} ${lagging.length === 1 ? "has" : "have"} caught up`
    if (lagging.length > 0) return { type: "wait", until, learners: lagging }
    return change(
      `${list(ids)} ${ids.length === 1 ? "votes" : "vote"}${gone.length === 0 ? "" : ` instead of ${list(gone)}`}`,
      {
        voters: withAll(without(voters, gone), ids),
        learners: without(learners, [...ids, ...gone])
      }
    )
  }

  switch (goal.type) {
    case "add": {
      const { learner, place } = goal
      // A later disk of the same server may have been admitted meanwhile.
      const id = meant(goal.id, members).at(-1) ?? goal.id
      if (voters.includes(id)) return learner ? refused(`${id} votes already`) : done
      if (!learners.includes(id)) return join(id, place)
      return learner ? done : promote([id])
    }
    case "promote": {
      const unknown = goal.ids.find((name) => meant(name, members).length === 0)
      if (unknown !== undefined) return refused(`${unknown} is not a member (there are ${list(members)})`)
      // If a voter's disk is being replaced, the replacement promotes the new disk.
      const ids = goal.ids.flatMap((name) => meant(name, voters).length > 0 ? [] : meant(name, learners))
      return ids.length === 0 ? done : promote(ids)
    }
    case "remove": {
      const gone = goal.ids.flatMap((name) => meant(name, members))
      if (gone.length === 0) return done
      const left = without(voters, gone)
      if (left.length === 0) return refused("no voter would be left")
      return change(`${list(gone)} ${goes(gone)}`, { voters: left, learners: without(learners, gone) })
    }
    case "move": {
      const id = meant(goal.id, members).at(-1)
      if (id === undefined) return refused(`${goal.id} is not a member (there are ${list(members)})`)
      return places?.[id] === goal.place ? done : change(`${id} is reached elsewhere`, { places: { [id]: goal.place } })
    }
    case "replace": {
      const { by, place } = goal
      const all = meant(serverNameOf(by), members)
      const gone = without(all, [by])
      if (all.length === 0) return refused(`${serverNameOf(by)} is not a member (there are ${list(members)})`)
      if (gone.length === 0) return done
      if (voters.includes(by))
        return change(`${list(gone)} ${goes(gone)}`, {
          voters: without(voters, gone),
          learners: without(learners, gone)
        })
      // A learner can be removed at once, because no quorum depends on it.
      if (!gone.some((id) => voters.includes(id))) {
        return change(`${by} learns instead of ${list(gone)}`, {
          learners: withAll(without(learners, gone), [by]),
          places: { [by]: place }
        })
      }
      return learners.includes(by) ? promote([by], gone) : join(by, place)
    }
  }
}

/**
 * The new id of a server that has lost the last of these disks. The Raft core never sees an id return without data.
 */
export const successorOf = (disks: ReadonlyArray<ServerId>): ServerId =>
  `${serverNameOf(disks[0]!)}.${Math.max(...disks.map(diskOf)) + 1}`
