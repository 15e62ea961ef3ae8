/** What must hold in the models of spec/Watch.tla, which explains the properties, and what the models must reach. */
import type { LocalStep, Predicate } from "../../tools/explorer/Model.ts"
import { Behind, groupActions, groups, Last, logOf, serverActions } from "./Watch.ts"
import type { Action, Constants, WatchWorld as World } from "./Watch.ts"

type Property = Predicate<World, never, null>

type Step = LocalStep<World, never>

const state = (name: string, holds: (w: World) => boolean): Property => ({
  name,
  reads: "actors",
  holds: ([w]) => holds(w!)
})

const step = (name: string, holds: (s: Step) => boolean): Property => ({ name, reads: "step", holds })

const isFirstView = ({ after, before }: Step): boolean => before.due !== null && after.due === null && after.at !== null

/** `ENABLED Settle`: a step that uses up no budget is possible. */
const canSettle = (w: World, c: Constants): boolean => {
  const isEnabled = <By>(actions: ReadonlyArray<Action<By>>, by: By): boolean =>
    actions.some(({ next, spends }) => spends === undefined && next(w, by, c).length > 0)
  return groups.some((i) => isEnabled(groupActions, i))
    || Object.keys(c.groupOf).some((s) => isEnabled(serverActions, s))
}

const spendsBudget = ({ label }: Step): boolean =>
  [...groupActions, ...serverActions].some(({ name, spends }) => spends !== undefined && label.startsWith(name))

/** Whether the shard was absent from the server's group at one of these indexes. */
const wasAbsent = (w: World, s: string, from: number, to: number, c: Constants): boolean =>
  logOf(w, s, c).slice(from - 1, to).some(({ shard }) => shard === null)

const Work = (w: World, c: Constants): ReadonlyArray<number> => {
  const { applied, at, cut, due, index, silence } = w
  const lasts = groups.map((i) => Last(w, i))
  const migration = Number(lasts.some((g) => g.leaving !== null)) + Number(lasts.every((g) => g.shard === null))
  const backlog = Object.keys(applied).reduce((sum, s) => sum + Behind(w, s, c), 0)
  if (at === null) return [migration, backlog, 1, 0]
  const mayEnd = at === cut || wasAbsent(w, at, index, applied[at]!, c)
  const probes = at === cut ? c.patience - silence : silence
  return [migration, backlog, 2 * Number(mayEnd), applied[at]! - index + Number(due !== null) + probes]
}

const Less = (a: ReadonlyArray<number>, b: ReadonlyArray<number>): boolean => {
  const k = a.findIndex((n, j) => n !== b[j])
  return k >= 0 && a[k]! < b[k]!
}

export const properties = (c: Constants): ReadonlyArray<Property> => [
  state("ViewIsReal", ({ view, written }) => view === null || (view >= 1 && view <= written)),
  step("ViewNeverBack", ({ after, before }) => before.view === null || after.view! >= before.view),
  step("FirstViewIsCurrent", (s) => !isFirstView(s) || s.after.view! >= s.before.due!),
  state("CatchesUp", (w) => w.view === w.written || canSettle(w, c)),
  step("Terminates", (s) => spendsBudget(s) || Less(Work(s.after, c), Work(s.before, c)))
]

const isNews = ({ after, before }: Step): boolean => before.view !== null && after.view! > before.view

const isEndedBy = (action: string, { after, label }: Step): boolean => label.startsWith(action) && after.at === null

export const sometimes = (c: Constants): ReadonlyMap<string, Property> =>
  new Map([
    step("WritesMerged", (s) => isNews(s) && s.before.due === null && s.after.view! > s.before.view! + 1),
    step("WatchEndedByMigration", (s) => isEndedBy("ReportAction", s)),
    step("WatchEndedByProbe", (s) => isEndedBy("ProbeAction", s) && s.before.view !== s.before.written),
    step("WatchSurvivedElection", (s) => s.after.at !== null && s.after.silence < s.before.silence),
    step("ResumedInOtherGroup", (s) => isFirstView(s) && isNews(s) && c.groupOf[s.after.at!] === 2),
    step(
      "ShardReturnedUnnoticed",
      (s) => isNews(s) && wasAbsent(s.after, s.after.at!, s.before.index, s.after.index, c)
    ),
    state(
      "ReplicaBehindTheView",
      (w) =>
        w.at === null && w.view !== null
        && Object.entries(w.applied).some(([s, n]) => (logOf(w, s, c)[n - 1]!.shard ?? Infinity) < w.view!)
    )
  ].map((predicate) => [predicate.name, predicate]))
