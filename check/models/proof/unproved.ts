/**
 * The exports of src/raft and of the proved files of src/shards that the proof does not cover.
 * `prove` refuses any other export that no proved rule uses, and
 * any other function that the server calls without a proof. This list is trusted.
 */

const ids = (module: string, names: string): ReadonlyArray<string> =>
  names.split(" ").map((name) => `${module}.${name}`)

/** Rules that the server calls, and what each decides. Each result of `prove` names them. */
export const unprovedRules: Readonly<Record<string, string>> = {
  "Alone.GoOnAlone": "recovery from quorum loss"
}

/** The server calls these too. None of them yields a step or confirms a read. */
export const utilities: ReadonlyArray<string> = [
  // Questions about a log or a configuration.
  ...ids("Server", "lastIndex lastTerm entryAt termAt entriesFrom Size sizeOf"),
  ...ids("Server", "configurationIndex configurationAt InForce Voters Members Peers IsQuorum"),
  "Election.Electors",
  "Membership.ConfigurationIsCommitted",
  // Values that the server builds from its settings, its disk and the network.
  ...ids("Server", "figure2 InitServer Configuration NoConfiguration namedBy replaceAfter"),
  "Machine.completed",
  "World.receiveAction"
]

/** Only the models use these. The server must not call them. */
export const ofModels: ReadonlyArray<string> = [
  ...ids("Raft", "Dead Heard"),
  ...ids("World", "InitGhost Remember BeginRead Fold MachineAt Settle Batches Actions")
]

/** Only the unproved rules use these. */
export const ofUnprovedRules: ReadonlyArray<string> = ["Alone.IsIndispensable"]

/** The files of src/shards in which a theorem must read each export. */
export const provedInShards: ReadonlyArray<string> = [
  "Access",
  "Group",
  "GroupIdentity",
  "Intents",
  "Coordinator",
  "Ledger"
]

/** Their exports that no theorem reads, with the reason. code/kv/trusted.ts lists those that a digest pins. */
export const unprovedInShards: Readonly<Record<string, string>> = {
  "Intents.Restored": "restores stay bounded",
  "Intents.votes": "only the decoders use this list",
  "Ledger.transactionId": "it builds the id that the trusted homeOf and slotOf take apart",
  "Ledger.firstHoldMs": "it is a timeout, and the theorems hold for any",
  "Ledger.intentBytes": "only the quota uses it",
  "Ledger.withChange": "it is a part of the trusted joined"
}
