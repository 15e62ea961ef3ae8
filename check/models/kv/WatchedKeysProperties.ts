/** What must hold in the models of spec/WatchedKeys.tla, which explains the properties, and what the models must reach. */
import { valueOf } from "../../../src/kv/Map.ts"
import type { Swap } from "../../../src/kv/Map.ts"
import { Advance } from "../../../src/kv/Sessions.ts"
import type { Predicate } from "../../tools/explorer/Model.ts"
import { After, commandAt, K, Operations, range } from "./WatchedKeys.ts"
import type { WatchedKeysWorld as World } from "./WatchedKeys.ts"

type Property = Predicate<World, never, null>

const state = (name: string, holds: (w: World) => boolean): Property => ({
  name,
  reads: "actors",
  holds: ([w]) => holds(w!)
})

const Touches = (w: World, n: number): boolean => {
  const [{ kv }, { name, time }] = [After(w, n - 1), w.log[n - 1]!]
  const value = valueOf(Advance(kv, time).data, K)
  return value !== valueOf(kv.data, K) || (Operations[name]?.when.includes(value) ?? false)
}

/** The first entry since WATCH, up to entry `n`, that has written the key or let it expire. */
export const changeBy = (w: World, n: number): number | undefined =>
  range(w.client.since + 1, n).find((m) => Touches(w, m))

const IsChangedBy = (w: World, n: number): boolean => changeBy(w, n) !== undefined

const copies = (w: World): ReadonlyArray<number> => range(1, w.log.length).filter((n) => w.log[n - 1]!.name === "exec")

export const Executed = (w: World, response: boolean): ReadonlyArray<number> =>
  copies(w).filter((n) => {
    const { reply } = After(w, n)
    return copies(w).every((m) => m >= n || commandAt(w, m).seq < commandAt(w, n).seq)
      && reply.status === "OK" && reply.response === response
  })

export const properties: ReadonlyArray<Property> = [
  state(
    "ExecOnlyIfUnchanged",
    (w) => !IsChangedBy(w, w.client.checked) && Executed(w, true).every((n) => !IsChangedBy(w, n))
  ),
  state("ExecReplyIsTrue", (w) => {
    const [{ phase }, { length }] = [w.client, Executed(w, true)]
    return phase === "sending" ? length <= 1 : length === Number(phase === "done")
  }),
  state("ExecFailsOnlyIfChanged", (w) =>
    w.faulty
    || ((w.client.phase !== "failed" || IsChangedBy(w, w.applied))
      && Executed(w, false).every((n) => IsChangedBy(w, n))))
]

/** Whether the leader has replaced the swap of this entry. */
const isReplaced = (w: World, n: number): boolean => (commandAt(w, n).operation as Swap).to.length === 0

const valueAfter = (w: World, n: number): string | null => valueOf(After(w, n).kv.data, K)

export const sometimes: ReadonlyMap<string, Property> = new Map([
  state(
    "FailedAfterChangeBack",
    (w) => w.client.phase === "failed" && !w.faulty && valueAfter(w, w.client.since) === valueAfter(w, w.applied)
  ),
  state(
    "FailedByUnappliedWrite",
    (w) => Executed(w, false).some((n) => isReplaced(w, n) && changeBy(w, n)! > w.applied)
  ),
  state("ExpiredAtTheSwap", (w) => Executed(w, false).some((n) => !isReplaced(w, n))),
  state("DoneAfterOtherEntries", (w) => w.client.phase === "done" && Executed(w, true)[0]! > w.client.since + 1),
  state("DoneAlthoughRetryWasReplaced", (w) => w.client.phase === "done" && copies(w).some((n) => isReplaced(w, n))),
  state("DoneAtSecondAttempt", (w) => w.client.phase === "done" && w.client.seq === 2)
].map((goal) => [goal.name, goal]))
