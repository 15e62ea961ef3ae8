/**
 * The functions of src/raft that the reader does not look into. It takes each to do what its twin does. A rule may call
 * such a function with any arguments of the right kinds, so a test compares the two on all of those: the function must
 * return what its twin returns, or throw. The digest pins the text that was tested, with all that it calls.
 */

/** What a rule may pass. The specification has no places, and its settings are a constant. */
export type Kind =
  | "log"
  | "index"
  | "entry"
  | "entries"
  | "server"
  | "id"
  | "ids"
  | "ids with duplicates"
  | "groups"
  | "configuration"
  | "named"
  | "places"
  | "settings"

export interface TrustedFunction {
  readonly module: string
  readonly name: string
  /** The parameters, in order. */
  readonly parameters: Readonly<Record<string, Kind>>
  /** An expression of TLA+ in the parameters. The reader and the test both evaluate this text. */
  readonly twin: string
  /** Why the function is not read. */
  readonly reason: string
  readonly digest: string
}

const trusted = (
  id: string,
  digest: string,
  parameters: TrustedFunction["parameters"],
  twin: string,
  reason: string
): TrustedFunction => {
  const [module, name] = id.split(".") as [string, string]
  return { module, name, parameters, twin, reason, digest }
}

export const trustedFunctions: ReadonlyArray<TrustedFunction> = [
  trusted("Server.lastIndex", "1644f2da487f", { log: "log" }, "lastIndex(log)", "It reads the pages of a log."),
  trusted(
    "Server.entryAt",
    "d2e07a509727",
    { log: "log", k: "index" },
    "entryAt(log, k)",
    "It reads the pages of a log."
  ),
  trusted(
    "Server.entriesFrom",
    "b0a777b1d6cd",
    { log: "log", from: "index", to: "index" },
    "entriesFrom(log, from, to)",
    "It copies entries from pages in a loop."
  ),
  trusted(
    "Server.sizeOf",
    "7cea99483d4a",
    { log: "log", from: "index", to: "index" },
    "sizeOf(log, from, to)",
    "It sums in a loop. The proof assumes nothing of the sum."
  ),
  trusted(
    "Server.compact",
    "8ab5a89c85f9",
    { log: "log", k: "index" },
    "compact(log, k)",
    "It builds pages, and keeps the index of the last configuration."
  ),
  trusted(
    "Server.replaceAfter",
    "f3f93799ffef",
    { log: "log", k: "index", entries: "entries" },
    "replaceAfter(log, Min({k, lastIndex(log)}), entries)",
    "It builds pages, and keeps the index of the last configuration."
  ),
  trusted(
    "Server.configurationIndex",
    "b5eb67c0bd1e",
    { log: "log", k: "index" },
    "configurationIndex(log, Min({k, lastIndex(log)}))",
    "It uses a stored index, for which the specification searches."
  ),
  trusted(
    "Server.Voters",
    "249bd3ec5a4a",
    { configuration: "configuration" },
    "Voters(configuration)",
    "It merges arrays."
  ),
  trusted("Server.Meet", "93edf34cd9eb", { s: "server" }, "Meet(s)", "It compares arrays, and merges tables."),
  trusted(
    "Server.InitServer",
    "3a4a2e0b4b28",
    { id: "id", configuration: "configuration", settings: "settings" },
    "InitServer(id, configuration)",
    "It accepts a configuration in two forms, and stores the settings."
  ),
  trusted(
    "Server.Configuration",
    "87771fe0fd45",
    { voters: "groups", learners: "ids", places: "places" },
    "Configuration(voters, learners)",
    "It stores places, which the specification lacks."
  ),
  trusted(
    "Replication.batchEnd",
    "66d4cb3e792d",
    { s: "server", next: "index", last: "index" },
    "batchEnd(s, next, last)",
    "It sums in a loop."
  ),
  trusted(
    "Replication.Replicate",
    "1946d03f248f",
    { s: "server", j: "id" },
    "Replicate(s, j)",
    "It cuts entries into batches in a loop. Its twin is recursive."
  ),
  trusted(
    "Message.InstallSnapshot",
    "2c80ff6f150a",
    { s: "server", j: "id" },
    "InstallSnapshot(s, j)",
    "It copies a configuration in its short form."
  ),
  trusted(
    "Server.configurationOf",
    "744b2b1b785d",
    { named: "named" },
    "named.configuration",
    "It expands the short form of a configuration."
  ),
  trusted(
    "Server.configurationIn",
    "f4750dffec90",
    { entry: "entry" },
    "entry.value",
    "It parses JSON, and caches the result."
  ),
  trusted(
    "Server.namedBy",
    "5393f45abecf",
    { configuration: "configuration" },
    "[configuration |-> configuration, members |-> Members(configuration)]",
    "It yields the short form of a configuration."
  ),
  trusted("Membership.sorted", "e26d687ad124", { ids: "ids with duplicates" }, "ids", "It turns an array into a set."),
  trusted(
    "Membership.placed",
    "6dd797d71efe",
    { configuration: "configuration", places: "places" },
    "configuration",
    "It adds places, which the specification lacks."
  )
]

/** The entry for a definition such as `Server.compact`, if it is trusted. */
export const trustedAs = (id: string): TrustedFunction | undefined =>
  trustedFunctions.find(({ module, name }) => `${module}.${name}` === id)
