/**
 * Bugs in the specification alone. The comparison with the code detects one only in a model that takes the changed
 * branch. There, the graphs differ, or TLC stops early at a violation that the code does not have.
 */
import type { Edit, Watcher } from "./mutants/Mutant.ts"

interface WrongOperator extends Pick<Watcher, "id" | "title"> {
  readonly edit: Edit
  /** The model whose graphs must differ. */
  readonly model: string
}

export const wrongOperators: ReadonlyArray<WrongOperator> = [
  {
    id: "WO1",
    title: "in the specification, a put keeps the key's TTL",
    edit: { file: "spec/Map.tla", from: '"put" -> {operation.key}', to: '"put" -> {}' },
    model: "kv-ends"
  },
  {
    id: "WO2",
    title: "in the specification, a key that loses its TTL during a migration keeps it",
    edit: {
      file: "spec/Group.tla",
      from: "IF key \\in DOMAIN news.ends THEN",
      to: "IF key \\in DOMAIN news.ends /\\ news.ends[key] # Nil THEN"
    },
    model: "shards-ends"
  },
  {
    id: "WO3",
    title: "in the specification, a renewal does not extend the lease",
    edit: { file: "spec/LockRules.tla", from: "<<<<name, lease>>>>", to: "<<<<name, Nil>>>>" },
    model: "locks"
  },
  {
    id: "WO4",
    title: "in the specification, no leader ever holds a lease",
    edit: { file: "spec/Read.tla", from: "~ s.handedOver", to: "FALSE" },
    model: "lease-joint"
  }
]

/** The name of the negative check that compares this model's graphs. */
export const comparisonOf = (model: string): string => `equal: ${model}`

export const wrongOperatorWatchers: ReadonlyArray<Watcher> = wrongOperators.map(({ edit, id, model, title }) => ({
  id,
  title,
  edits: [edit],
  noticedBy: comparisonOf(model),
  needsTlc: true
}))
