/** The models of the benchmark. Each has a twin, and a TLA+ module with the same states. */
import type { Protocol } from "../../check/tools/protocol/twin/index.ts"
import { broadcast } from "./broadcast.ts"
import { mutex } from "./mutex.ts"
import { paxos } from "./paxos.ts"
import { reconfiguration } from "./reconfiguration.ts"
import { names } from "./subsets.ts"
import { transactions } from "./transactions.ts"
import { managers, twoPhase } from "./twin.ts"

export interface Model {
  readonly title: string
  readonly shape: string
  /** The module's configuration, without `INIT` and `NEXT`. */
  readonly config: string
  readonly twin: Protocol<object>
  /** A twin that copies only what changes, if `twin` hands the whole state to `structuredClone` or Immer. */
  readonly withSpreads?: Protocol<object>
}

const set = (elements: ReadonlyArray<string>): string => `{${elements.join(", ")}}`

/** A table has twins with different types of states. */
const erased = <S extends object>(twin: Protocol<S>): Protocol<object> => twin as unknown as Protocol<object>

/** The models by the names of their modules. With `quick`, they are tiny. */
export const modelsOf = (quick: boolean): Readonly<Record<string, Model>> => {
  const [resources, servers, acceptors, values, clients, keys] = [
    quick ? 3 : 7,
    names("s", quick ? 2 : 4),
    names("a", 3),
    names("v", 2),
    names("c", quick ? 2 : 4),
    names("k", 2)
  ]
  const [maxTerm, maxVersion, maxBallot] = [2, 2, quick ? 1 : 3]
  const [contenders, maxClock] = quick ? [2, 2] : [3, 22]
  const [senders, maxMessages] = quick ? [3, 2] : [4, 3]
  const [mutexes, broadcasts] = [mutex(contenders, maxClock), broadcast(senders, maxMessages)]
  return {
    Commit: {
      title: "Two-phase commit",
      shape: "few distinct values",
      config: `CONSTANT Manager = ${set(managers(resources))}\nINVARIANT Consistent`,
      twin: erased(twoPhase(resources))
    },
    Reconfiguration: {
      title: "Reconfiguration",
      shape: "nested records",
      config: `CONSTANTS Server = ${set(servers)} MaxTerm = ${maxTerm} MaxVersion = ${maxVersion}\n`
        + "INVARIANT OneLeaderPerTerm",
      twin: erased(reconfiguration(servers, maxTerm, maxVersion))
    },
    Paxos: {
      title: "Paxos",
      shape: "a set of messages",
      config: `CONSTANTS Acceptor = ${set(acceptors)} Value = ${set(values)} MaxBallot = ${maxBallot} Nil = Nil\n`
        + "INVARIANT Agreement",
      twin: erased(paxos(acceptors, values, maxBallot))
    },
    Transactions: {
      title: "Transactions",
      shape: "symmetry",
      config: `CONSTANTS Client = ${set(clients)} Key = ${set(keys)} Nil = Nil\n`
        + "INVARIANTS NoOverlap Atomic\nSYMMETRY Symmetry",
      twin: erased(transactions(clients, keys))
    },
    Mutex: {
      title: "Mutex with structuredClone",
      shape: "queues of messages",
      config: `CONSTANTS Nodes = ${contenders} MaxClock = ${maxClock}\nINVARIANT Exclusion`,
      twin: erased(mutexes.withClones),
      withSpreads: erased(mutexes.withSpreads)
    },
    Broadcast: {
      title: "Broadcast with Immer",
      shape: "vector clocks",
      config: `CONSTANTS Nodes = ${senders} MaxMessages = ${maxMessages}\nINVARIANT Causality`,
      twin: erased(broadcasts.withImmer),
      withSpreads: erased(broadcasts.withSpreads)
    }
  }
}

/** The twin that the process's arguments name: `MODULE [--quick]`. */
export const chosenTwin = (): Protocol<object> => {
  const models = modelsOf(process.argv.includes("--quick"))
  const model = models[process.argv[2] ?? ""]
  if (model === undefined) throw new Error(`the module must be one of ${Object.keys(models).join(", ")}`)
  return model.twin
}
