/** Counterexamples in the models of a log's origin. */
import type { Origin } from "../../../src/shell/identity/LogOrigin.ts"
import { isWronglyHeldBack, leadsUnderOtherVoters, refuses, startsWithOtherVoters } from "../disk/Origins.ts"
import type { Constants, OriginsWorld, Server } from "../disk/Origins.ts"
import { listed } from "../scenarios/steps/words.ts"
import type { Explainer } from "./Explainer.ts"

const setText = (ids: ReadonlyArray<string>): string => `{${ids.join(", ")}}`

const originText = (origin: Origin): string => origin.length === 0 ? "no origin" : `the origin ${setText(origin)}`

const sourcesText = ({ sources }: Server): string => `began under ${listed(sources.map(setText), "unknown voters")}`

const versions = { none: "is down", old: "runs version 0.9.2", new: "runs the new version" }

const contents = {
  nothing: "is empty",
  entries: "has entries, but no configuration",
  configuration: "has a configuration",
  committed: "has the committed configuration"
}

export const originsExplainer = (constants: Constants): Explainer<OriginsWorld> => ({
  state: ({ healthy, servers }) => [
    ...Object.entries(servers).flatMap(([s, n]) => [
      `${s} ${versions[n.runs]}`,
      n.runs !== "none"
      && `${s} has ${n.base.length === 0 ? "no initial voters" : `the initial voters ${setText(n.base)}`}`,
      n.runs === "new" && `${s} has ${originText(n.origin)} in memory`,
      n.runs !== "none" && `${s} is a ${n.leads ? "leader" : "follower"}`,
      `The log of ${s} ${contents[n.holds]}`,
      `The directory of ${s} records ${originText(n.record)}`,
      n.sources.length > 0 && `${s} has entries that ${sourcesText(n)}`
    ]),
    !healthy && "The cluster is not healthy: a leader was elected under a wrong list"
  ],
  faults: {
    OriginsNeverMix: ({ after }) =>
      Object.entries(after.servers).map(([s, n]) =>
        n.sources.length > 1 && `The log of ${s} mixes entries that ${sourcesText(n)}`
      ),
    NoMemberIsRefused: ({ after }) =>
      Object.entries(after.servers).flatMap(([s, n]) =>
        Object.entries(after.servers).map(([j, m]) =>
          j !== s && refuses(n, m)
          && `The cluster is healthy, but ${s}, with ${originText(n.origin)}, refuses ${j}, with ${
            originText(m.origin)
          }`
        )
      ),
    MembersMayCampaign: ({ after }) =>
      Object.entries(after.servers).map(([s, n]) =>
        isWronglyHeldBack(n, constants)
        && `The cluster is healthy, but ${s} may not campaign: it has ${originText(n.origin)}, and its log ${
          contents[n.holds]
        }`
      ),
    StartKeepsVoters: ({ after, before }) =>
      Object.entries(after.servers).map(([s, n]) =>
        startsWithOtherVoters(before.servers[s]!, n)
        && `${s} starts with the initial voters ${setText(n.base)}, but its log ${sourcesText(n)}`
      ),
    OriginDecidesVoters: ({ after }) =>
      Object.entries(after.servers).map(([s, n]) =>
        leadsUnderOtherVoters(n)
        && `${s} leads under the voters ${setText(n.base)}, but it has ${originText(n.origin)}, and its log ${
          sourcesText(n)
        }`
      )
  }
})
