/**
 * The helpers of src/raft: where a rule calls one, the reader takes its twin. A proved helper has obligations of its
 * own. A trusted helper has none, and a digest pins its text, with all that it calls. A rule may pass any arguments of
 * the right kinds, also NaN, so a test compares each helper with its twin on all of those: the helper must return what
 * its twin returns, or throw.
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

export interface Helper {
  readonly module: string
  readonly name: string
  /** The parameters, in order. */
  readonly parameters: Readonly<Record<string, Kind>>
  /** An expression of TLA+ in the parameters. The reader and the test both evaluate this text. */
  readonly twin: string
}

export interface ProvedFunction extends Helper {
  /** What the obligations assume, in TLA+. They also assume that no argument is NaN. */
  readonly given?: ReadonlyArray<string>
  /** What the rules' obligations assume of `result`, if that is less than its equality to the twin. */
  readonly ensures?: string
}

interface TrustedFunction extends Helper {
  /** Why the function is not read. */
  readonly reason: string
  readonly digest: string
}

const range = { log: "log", from: "index", to: "index" } as const

export const provedFunctions: ReadonlyArray<ProvedFunction> = [
  { module: "Server", name: "entriesFrom", parameters: range, twin: "entriesFrom(log, from, to)" },
  {
    module: "Server",
    name: "sizeOf",
    parameters: range,
    twin: "sizeOf(log, from, to)",
    given: ["SizesAddUp(log, from, Int)"]
  },
  {
    module: "Server",
    name: "configurationIndex",
    parameters: { log: "log", k: "index" },
    twin: "configurationIndex(log, Min({k, lastIndex(log)}))"
  },
  { module: "Server", name: "Voters", parameters: { configuration: "configuration" }, twin: "Voters(configuration)" },
  {
    module: "Replication",
    name: "batchEnd",
    parameters: { s: "server", next: "index", last: "index" },
    twin: "batchEnd(s, next, last)",
    given: ["SizesAddUp(s.log, next, Int)"]
  },
  {
    module: "Replication",
    name: "Replicate",
    parameters: { s: "server", j: "id" },
    twin: "Replicate(s, j)",
    // The function throws without this row.
    given: ["j \\in DOMAIN s.nextIndex"],
    ensures: "Replicates(s, j, result)"
  },
  { module: "Membership", name: "sorted", parameters: { ids: "ids with duplicates" }, twin: "ids" }
]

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
  trusted(
    "Membership.placed",
    "6dd797d71efe",
    { configuration: "configuration", places: "places" },
    "configuration",
    "It adds places, which the specification lacks."
  )
]

export const helpers: ReadonlyArray<Helper> = [...trustedFunctions, ...provedFunctions]

export const helperAs = (id: string): Helper | undefined =>
  helpers.find(({ module, name }) => `${module}.${name}` === id)

/** The entry for a definition such as `Server.compact`, if it is trusted. */
export const trustedAs = (id: string): TrustedFunction | undefined =>
  trustedFunctions.find(({ module, name }) => `${module}.${name}` === id)
