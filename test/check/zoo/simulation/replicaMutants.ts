/** Bugs in the serving code of `lockstep/replica`. The runs of `simulate` must find each of them. */
import type { Mistake } from "./systemMutants.ts"

export interface ReplicaMistake extends Omit<Mistake, "profile"> {
  /** Whether the runs include a rolling upgrade, and whether that has a migration. */
  readonly upgrades: boolean | "migration"
}

const withVersions = "src/replica/versions/withVersions.ts"

export const replicaMistakes: Readonly<Record<string, ReplicaMistake>> = {
  "early-command": {
    title: "an upgraded leader judges commands by its own version, before the group has moved to it",
    upgrades: true,
    properties: ["CommandFits", "Upgrade"],
    edits: [{ file: withVersions, from: "gate.admits(group,", to: "gate.admits(group && own," }]
  },
  "ignored-member": {
    title: "the survey of versions leaves out a member",
    upgrades: true,
    properties: ["CommandFits", "Upgrade"],
    edits: [{ file: withVersions, from: "=> Members(configuration))", to: "=> Members(configuration).slice(1))" }]
  },
  "rewritten-past": {
    title: "the new machine applies entries from before the migration",
    upgrades: "migration",
    properties: ["ReplicasAgree"],
    edits: [{ file: "src/replica/machine/hostedMachine.ts", from: "outcomeOf(applier,", to: "outcomeOf(machine," }]
  },
  "stale-preview": {
    title: "a migration reuses the result of a read, although the state has changed since",
    upgrades: "migration",
    properties: ["Linearizable", "ReplicasAgree"],
    edits: [{ file: "src/replica/machine/lineage.ts", from: " && Object.is(known.before, before)", to: "" }]
  },
  "early-schema": {
    title: "a snapshot from before the migration is read with the new Schema",
    upgrades: "migration",
    properties: ["Upgrade"],
    edits: [{
      file: "src/replica/machine/snapshots.ts",
      from: "readData<State>(applier,",
      to: "readData<State>(machine,"
    }]
  },
  "renumbered-retry": {
    title: "a command that got no answer is retried under a new sequence number",
    upgrades: false,
    properties: ["AppliedOnce"],
    edits: [{
      file: "src/client/Clerk.ts",
      from: "leader.ask(() => commandOf(s.client, seq), deadline)",
      to: `leader.ask(() => {
        s.client = Invoke(without(s.client, seq), operation)!
        return commandOf(s.client, seq = s.client.seq)
      }, deadline)`
    }]
  },
  "local-read": {
    title: "a node reads its own state without a read index",
    upgrades: false,
    properties: ["Linearizable"],
    edits: [{ file: "src/replica/node/reading.ts", from: `replica.read(mode,`, to: `replica.read("stale",` }]
  },
  "hasty-read": {
    title: "a follower gets the read index, and answers before it has applied that index",
    upgrades: false,
    properties: ["Linearizable"],
    edits: [{
      file: "src/shell/replica/Reads.ts",
      from: "this.#confirmed.push({ index, reads, since })",
      to: `this.#confirmed.push({ index: server.role === "leader" ? index : 0, reads, since })`
    }]
  }
}
