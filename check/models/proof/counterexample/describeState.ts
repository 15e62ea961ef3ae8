/** A state of the abstract Raft in words. */
import type { StateCounterexample } from "./Counterexample.ts"
import type { State } from "./findState.ts"
import { ids } from "./servers.ts"
import { roles } from "./Universe.ts"

const groupText = (group: string): string => `{${group.replaceAll("_", " ").trim()}}`

export const describeState = (state: State): Pick<StateCounterexample, "servers" | "history" | "values"> => {
  const { at, parameters, universe } = state
  const holds = (...question: Parameters<State["at"]>) => at(...question) === "true"
  const logs = universe.logs.map(({ op }) => op)
  const lengthOf = (l: string) => logs.filter((prefix) => holds("prefix", prefix, l)).length - 1
  const byLength = logs.toSorted((a, b) => lengthOf(a) - lengthOf(b))
  const empty = logs[0]!

  const lastEntry = (l: string) => {
    const voters = [...new Set([at("Old", l), at("New", l)])].map(groupText).join("->")
    return `[t${at("TermOf", l)} ${at("Conf", l) === l ? voters : l.at(-1)}]`
  }
  const logText = (l: string) =>
    byLength.filter((a) => a !== empty && holds("prefix", a, l)).map(lastEntry).join("") || "[]"
  /** A sentence about the longest log with a property, unless the property holds of no entry. */
  const ofLongest = (has: (l: string) => boolean, sentence: (log: string) => string) => {
    const longest = byLength.findLast(has)
    return longest === undefined || longest === empty ? [] : [sentence(logText(longest))]
  }

  const factsOf = (t: number): ReadonlyArray<string> => [
    ...ids.flatMap((c) =>
      logs.filter((l) => holds("A.asked", c, t, l)).map((l) => `${c} campaigned with the log ${logText(l)}`)
    ),
    ...ids.flatMap((c) => {
      const voters = ids.filter((v) => holds("A.voted", v, t, c))
      return voters.length === 0 ? [] : [`${new Intl.ListFormat("en").format(voters)} voted for ${c}`]
    }),
    ...ids.filter((c) => holds("A.leader", c, t)).map((c) => `${c} became the leader`),
    ...ofLongest((l) => holds("A.led", t, l), (log) => `the leader's log reached ${log}`),
    ...ids.flatMap((v) => ofLongest((l) => holds("A.acked", v, t, l), (log) => `${v} acknowledged ${log}`)),
    ...ofLongest((l) => holds("A.known", l, t) && !holds("A.known", l, t - 1), (log) => `${log} was committed`)
  ]

  const valueText = (sort: string, value: string) =>
    sort === "Log" ? logText(value) : sort === "Group" ? groupText(value) : value

  return {
    servers: ids.map((v) =>
      `${v} is a ${roles.find((role) => holds(role, v))} in term ${at("A.term", v)} with the log `
      + `${logText(at("A.log", v))}, of which ${logText(at("A.commit", v))} is committed`
    ),
    history: universe.terms.flatMap((_, t) => factsOf(t).map((fact) => `in term ${t}, ${fact}`)),
    values: Object.fromEntries(parameters.map(({ op, sort }) => [op.split(".")[0]!, valueText(sort, at(op))]))
  }
}
