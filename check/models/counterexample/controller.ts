/** Counterexamples in the models of the shard controller. */
import { InitConfig, shardsOf } from "../../../src/shards/Configs.ts"
import type { Config } from "../../../src/shards/Configs.ts"
import type { Task } from "../../../src/shards/Controller.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { amount } from "../../tools/pages/text.ts"
import { listed, numbered } from "../scenarios/steps/words.ts"
import { assignments, IsEven, Moves, requestsOf } from "../shards/ShardController.ts"
import type { ControllerWorld } from "../shards/ShardController.ts"
import type { Explainer, Run, Sentences } from "./Explainer.ts"
import { holdersText } from "./shards.ts"

const configText = (config: Config): string =>
  `has ${numbered("group", config.groups)}, and assigns ${holdersText(config)}`

const wishText = (wish: Task["wish"]): string => {
  if (wish === null) return "read the latest configuration"
  return wish.type === "move"
    ? `move shard ${wish.shard} to g${wish.group}`
    : `${wish.type === "join" ? "add" : "remove"} ${numbered("group", wish.groups)}`
}

const progressText = ({ known: { num }, phase }: Task): string =>
  ({
    read: `knows configuration ${num}, and looks for a later one`,
    write: `knows configuration ${num}, and is about to write the next`,
    done: `is done, with configuration ${num}`,
    refused: `is refused in configuration ${num}`,
    notDone: "is reported as not done",
    unknown: "has an unknown outcome"
  })[phase]

const EvenWithFewestMoves = ({ after: { configs } }: Run<ControllerWorld>): Sentences => {
  const { groups, holder, num } = configs.at(-1)!
  const old = (configs.at(-2) ?? InitConfig(holder.length)).holder
  if (!IsEven(holder, groups)) {
    const shares = groups.map((g) => `g${g} has ${amount(shardsOf(holder, g).length, "shard")}`)
    return [`Configuration ${num} is uneven: ${listed(shares)}`]
  }
  const even = assignments(holder.length, groups).filter((other) => IsEven(other, groups))
  const fewest = Math.min(...even.map((other) => Moves(old, other)))
  return [`Configuration ${num} moves ${amount(Moves(old, holder), "shard")}, where ${fewest} would suffice`]
}

export const controllerExplainer: Explainer<ControllerWorld> = {
  state: ({ admins, configs }) => [
    ...configs.map((config, n) => `Configuration ${n + 1} ${configText(config)}`),
    ...Object.entries(admins).map(([admin, { number, task }]) =>
      task === null
        ? `${admin} is idle`
        : `Request ${number} of ${admin} (${wishText(task.wish)}) ${progressText(task)}`
    )
  ],
  faults: {
    NumberedInOrder: ({ after }) =>
      after.configs.map(({ num }, n) => num !== n + 1 && `Configuration ${n + 1} has the number ${num}`),
    NoDeadHolder: ({ after }) =>
      after.configs.flatMap(({ groups, holder, num }) =>
        holder.map((g, n) =>
          groups.length > 0 && (g === null || !groups.includes(g))
          && `Configuration ${num} has ${numbered("group", groups)}, but assigns shard ${n + 1} to `
            + (g === null ? "no group" : `g${g}`)
        )
      ),
    EvenWithFewestMoves,
    OnceEach: ({ after: { ghost } }) =>
      [...Map.groupBy(ghost.keys(), (n) => `Request ${ghost[n]!.number} of ${ghost[n]!.admin}`)].map(([name, all]) =>
        all.length > 1 && `${name} has written ${numbered("configuration", all.map((n) => n + 1))}`
      ),
    OutcomesAreTrue: ({ after }) =>
      requestsOf(after).map((request) => {
        const { admin, known, phase, wish, written } = request
        const isFalse = phase === "done" && wish !== null
          ? canonical(written) !== canonical([known])
          : (phase === "refused" || phase === "notDone") && written.length > 0
        return isFalse && `The request of ${admin} ${progressText(request)}, but it has written `
            + listed(written.map((config) => `configuration ${config.num}, which ${configText(config)}`), "nothing")
      }),
    OutcomesAreFresh: ({ after }) =>
      requestsOf(after).map((request) =>
        ["done", "refused"].includes(request.phase) && request.known.num < request.since
        && `The request of ${request.admin} ${progressText(request)}, `
          + `although configuration ${request.since} existed before it began`
      ),
    RefinesReplicatedLog: ({ after, before }) =>
      before.configs.flatMap((old, n) => {
        const now = after.configs[n]
        if (now === undefined) return [`Configuration ${n + 1} is removed`]
        return canonical(old) === canonical(now)
          ? []
          : [
            `Configuration ${n + 1} is overwritten`,
            `The old one ${configText(old)}`,
            `The new one ${configText(now)}`
          ]
      })
  }
}
