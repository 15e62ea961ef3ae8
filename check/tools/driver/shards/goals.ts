/** What must still happen in a calm phase. Nothing is due that depends on a group that is down. */
import type { Call, Calls } from "../service/Calls.ts"
import { operationText } from "../service/Client.ts"
import type { Controller } from "./Controller.ts"
import { groupIds, type MigrationId, migrationText, shardOf } from "./Sharded.ts"
import { awaited, type View } from "./View.ts"

export type Goal =
  | { readonly goal: "arrival" | "deletion"; readonly from: number; readonly to: number } & MigrationId
  | { readonly goal: "config"; readonly group: number; readonly num: number }
  | { readonly goal: "call"; readonly group: number; readonly call: Call }

/** An earlier goal never waits for a later one, so the first goal of a phase that is stuck leads to the mistake. */
export const goalsOf = (
  viewOf: (group: number) => View,
  controller: Controller,
  calls: Calls,
  down: number | undefined
): ReadonlyArray<Goal> => {
  const up = groupIds.filter((group) => group !== down)
  const arrivals = up.flatMap((to) =>
    awaited(to, viewOf(to)).flatMap((shard): ReadonlyArray<Goal> => {
      const num = controller.ownedSince(shard, viewOf(to).num)
      const from = controller.owner(shard, num - 1) ?? to
      return up.includes(from) && viewOf(from).num >= num ? [{ goal: "arrival", shard, num, from, to }] : []
    })
  )
  const deletions = up.flatMap((from) =>
    viewOf(from).frozen.flatMap(({ num, shard, to }): ReadonlyArray<Goal> => {
      const target = up.includes(to) ? viewOf(to) : undefined
      const hasArrived = target && (target.num > num || target.num === num && target.shards[shard] !== undefined)
      return hasArrived ? [{ goal: "deletion", shard, num, from, to }] : []
    })
  )
  // A group may delete its frozen copies before it applies the next configuration.
  const isFree = (group: number): boolean => viewOf(group).frozen.length === 0
  const configs = [...up.filter(isFree), ...down === undefined ? up.filter((group) => !isFree(group)) : []]
    .filter((group) => viewOf(group).num < controller.latest && awaited(group, viewOf(group)).length === 0)
    .map((group): Goal => ({ goal: "config", group, num: viewOf(group).num + 1 }))
  const results = calls.all.filter(({ end }) => end === undefined).flatMap((call): ReadonlyArray<Goal> => {
    const shard = shardOf(call)
    const group = controller.owner(shard)!
    const isServed = group !== down && viewOf(group).shards[shard] !== undefined
      && viewOf(group).num >= controller.ownedSince(shard, controller.latest)
    return isServed ? [{ goal: "call", group, call }] : []
  })
  return [...arrivals, ...deletions, ...configs, ...results]
}

/** Says that the goal is never reached. */
export const missedText = (it: Goal): string => {
  switch (it.goal) {
    case "arrival":
      return `Shard ${it.shard} never arrives at g${it.to}, so no call on its keys can finish`
    case "deletion":
      return `The group g${it.from} never deletes its copy of ${migrationText(it)}, which has arrived at g${it.to}`
    case "config":
      return `The group g${it.group} never applies configuration ${it.num}`
    case "call":
      return `The call ${operationText(it.call.operation)} of c${it.call.client} never finishes`
  }
}

/** The groups whose state explains a missed goal. */
export const partiesOf = (it: Goal): ReadonlyArray<number> => "group" in it ? [it.group] : [it.from, it.to]
