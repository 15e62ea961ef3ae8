/** The mutants that the playground offers, and the models in which it searches. */
import { invariantTexts } from "../../models/table/invariantTexts.ts"
import type { Expected, Mutant } from "../../zoo/mutants/Mutant.ts"
import type { Data, OfferedModel } from "../Data.ts"

/** A mutant, with the model in which the explorer finds it and the invariant that it violates there. */
export interface Bug extends Mutant {
  readonly shownBy: Expected
}

/** Mutants that violate no invariant are left out: they have no counterexample to play. */
export const offeredBugs = ({ models, mutants }: Data): ReadonlyArray<Bug> =>
  mutants.flatMap((mutant) => {
    const shownBy = mutant.expected.find(({ model, name }) => model in models && name in invariantTexts)
    return shownBy === undefined ? [] : [{ ...mutant, shownBy }]
  })

const topics: ReadonlyArray<readonly [RegExp, string]> = [
  [/^E/, "Elections"],
  [/^[RF]/, "Log replication"],
  [/^C/, "Commitment"],
  [/^P/, "Persistence"],
  [/^(S|IS)/, "Snapshots"],
  [/^M/, "Membership changes"],
  [/^(Q|T\d)/, "Reads and leases"],
  [/^LK/, "Locks"],
  [/^[KL]/, "Client sessions"],
  [/^[GH]/, "Shards"],
  [/^TX/, "Transactions"]
]

export const topicOf = ({ id }: Mutant): string => topics.find(([pattern]) => pattern.test(id))?.[1] ?? "Others"

/** Small models that together run the rules of each directory. */
const modelsByDirectory: Readonly<Record<string, ReadonlyArray<string>>> = {
  "src/raft": [
    "split-vote",
    "election",
    "replication",
    "backup",
    "restart",
    "figure-8",
    "pre-vote",
    "check-quorum",
    "install",
    "chunks",
    "one-to-three",
    "transfer",
    "read",
    "lease",
    "one-of-two",
    "save-then-send",
    "send-while-saving",
    "served-read-rounds",
    "apply"
  ],
  "src/kv": ["kv-retry", "kv-failover", "kv-expiry", "kv-window", "kv-ends", "locks", "locks-asked", "locks-ephemeral"],
  "src/shards": [
    "shards-move",
    "shards-there-and-back",
    "shards-ahead",
    "transactions",
    "transactions-faults",
    "transactions-restore"
  ]
}

/** The models that exercise these rule files. */
export const modelsFor = ({ models }: Data, files: ReadonlyArray<string>): ReadonlyArray<OfferedModel> =>
  Object.entries(modelsByDirectory)
    .flatMap(([directory, names]) => files.some((file) => file.startsWith(directory)) ? names : [])
    .map((name) => models[name]!)
