/** Shard migration bugs known from real databases, as mutants to inject into the sources (check/zoo/hooks.ts). */
import type { Edit } from "../../../../check/zoo/mutants/Mutant.ts"

const handover = "src/shell/shards/MigrationDriver.ts"

/** A leader begins its copy again when the shard is frozen. The levels `shards` and `system` must both notice. */
export const restartedCopy: Edit = {
  file: "src/shell/shards/MigrationQueue.ts",
  from: "if (known?.term !== term)",
  to: "if (known?.term !== term || known.departure.frozen !== departure.frozen)"
}

/** The bugs, keyed by their behaviour, with the properties that each may violate. */
export const mistakes: Readonly<
  Record<string, { readonly edits: ReadonlyArray<Edit>; readonly properties: ReadonlyArray<string> }>
> = {
  "a lagging follower also migrates a shard": {
    edits: [{ file: handover, from: "if (leader !== replica.id) return stepDown()", to: "" }],
    properties: ["Linearizability", "MachinesAgree", "Recovers", "AnswersInTheEnd", "ChunksNeverChange"]
  },
  "a shard's arrival is acknowledged before it is committed": {
    edits: [{
      file: handover,
      from: "incoming.proposed(piece)",
      to: `if (piece.done) sendReply(source, from, { shard, num }, { type: "arrived" })
    incoming.proposed(piece)`
    }],
    properties: ["DeletedAfterArrival"]
  },
  "a leader begins its copy again within its term": { edits: [restartedCopy], properties: ["ChunksNeverChange"] },
  "any server with the shard serves reads without confirming leadership": {
    edits: [{ file: "src/shell/shards/Router.ts", from: "readModeOf(mode),", to: '"stale",' }],
    properties: ["Linearizability"]
  }
}
