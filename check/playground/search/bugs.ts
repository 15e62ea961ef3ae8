/** The mutants that the playground offers, and the models in which it searches. */
import { invariantTexts } from "../../models/table/invariantTexts.ts"
import type { Edit, Expected, Mutant } from "../../zoo/mutants/Mutant.ts"
import type { Data, OfferedModel, Texts } from "../Data.ts"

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
    "served-read-follower",
    "served-read-change",
    "addresses",
    "zoo-snapshot-of-change",
    "apply"
  ],
  "src/kv": [
    "kv-retry",
    "kv-failover",
    "kv-expiry",
    "kv-window",
    "kv-ends",
    "locks",
    "locks-deleted",
    "locks-retried"
  ],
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
const modelsFor = ({ models }: Data, files: ReadonlyArray<string>): ReadonlyArray<OfferedModel> =>
  Object.entries(modelsByDirectory)
    .flatMap(([directory, names]) => files.some((file) => file.startsWith(directory)) ? names : [])
    .map((name) => models[name]!)

/**
 * The models that judge rules with these texts: those of each changed directory, and those that show the listed bugs
 * of each changed file. The models for the bugs of a changed rule come first, so that a harmful edit fails early.
 */
export const suiteFor = (data: Data, texts: Texts): ReadonlyArray<OfferedModel> => {
  const changed = Object.keys(texts).filter((file) => texts[file] !== data.texts[file])
  const general = modelsFor(data, changed.length === 0 ? ["src/raft"] : changed)
  const modelOf = ({ shownBy: { model } }: Bug): OfferedModel =>
    general.find(({ name }) => name === model) ?? { ...data.models[model]!, isForBug: true }
  const bugs = offeredBugs(data).filter(({ edits }) => edits.some(({ file }) => changed.includes(file)))
  const isTouched = ({ file, from }: Edit): boolean =>
    data.texts[file]!.split("\n\n").some((rule) => rule.includes(from) && !texts[file]!.includes(rule))
  const suspects = bugs.filter(({ edits }) => edits.some(isTouched)).map(modelOf)
  const all = [...suspects.toSorted((a, b) => (a.distinct ?? 0) - (b.distinct ?? 0)), ...general, ...bugs.map(modelOf)]
  return [...new Map(all.map((model) => [model.name, model])).values()]
}
