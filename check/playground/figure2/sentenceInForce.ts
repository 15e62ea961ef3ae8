/** Extensions change some rules of Figure 2. A run shows each rule as its own servers follow it. */
import type { Server } from "../../../src/raft/Server.ts"
import type { Moment } from "../../models/scenarios/runner/Stepper.ts"
import type { Rule } from "./Figure2.ts"

type Uses = (s: Server, all: ReadonlyArray<Server>) => boolean

const preVote: Uses = ({ settings }) => settings.preVote
const checkQuorum: Uses = ({ settings }) => settings.checkQuorum
const snapshots: Uses = ({ log }) => log.lastIncludedIndex > 0
const membership: Uses = ({ log, snapshot }, all) =>
  log.configurationIndex !== undefined || snapshot.configuration !== undefined || snapshot.members.length !== all.length

const majority = "a majority of the voters. A joint configuration needs a majority of each group."
const ignoresVotes = "With CheckQuorum, a server in contact with a leader ignores a RequestVote."

/** By the id of the rule. `…` stands for the figure's own sentence. */
const amendments: Readonly<Record<string, readonly [Uses, string]>> = {
  A2: [checkQuorum, `… ${ignoresVotes}`],
  State: [
    snapshots,
    "A restart keeps the term, the vote, the log and the snapshot. `commitIndex` and `lastApplied` restart at the "
    + "snapshot's last index."
  ],
  F2: [preVote, "With PreVote, a server whose election timer runs out keeps its term, and asks whether it could win."],
  C2: [membership, `A candidate becomes the leader once it has, in this term, the votes of ${majority}`],
  C4: [preVote, "With PreVote, a candidate whose timer runs out asks again whether it could win."],
  L3: [snapshots, "… It sends its snapshot if the log no longer has them."],
  L4: [membership, `A leader commits an entry of its own term once \`matchIndex\` shows it on ${majority}`],
  RV2: [checkQuorum, `${ignoresVotes} Otherwise the usual rule holds. …`],
  AE2: [snapshots, "… An index that its snapshot covers always passes."]
}

/** The Raft servers of a run. A model's actor is a server, a whole cluster, or neither. */
export const serversAt = (moment: Moment): ReadonlyArray<Server> =>
  moment.kind === "raft"
    ? [...moment.servers.values()]
    : moment.world.actors
      .flatMap((actor) => Object.values<Server>(Object(actor).servers ?? [actor]))
      .filter((s) => "settings" in Object(s))

export const sentenceInForce = ({ id, sentence }: Rule, moment: Moment | undefined): string => {
  const amendment = amendments[id]
  if (amendment === undefined || moment === undefined) return sentence
  const [uses, amended] = amendment
  return serversAt(moment).some((s, _, all) => uses(s, all)) ? amended.replace("…", sentence) : sentence
}
