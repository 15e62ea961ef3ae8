/**
 * The functions of src/raft that the reader does not look into. It takes each to do what its twin does, and a test
 * compares the two. The digest pins the text that was tested, with all that it calls: the reader refuses any other.
 */
export interface TrustedFunction {
  readonly module: string
  readonly name: string
  /** An operator of the specification, or an expression of TLA+ in the function's parameters. */
  readonly twin: string
  /** Why the function is not read. */
  readonly reason: string
  readonly digest: string
}

const trusted = (id: string, digest: string, reason: string, twin?: string): TrustedFunction => {
  const [module, name] = id.split(".") as [string, string]
  return { module, name, twin: twin ?? name, reason, digest }
}

export const trustedFunctions: ReadonlyArray<TrustedFunction> = [
  trusted("Server.lastIndex", "1644f2da487f", "It reads the pages of a log."),
  trusted("Server.entryAt", "d2e07a509727", "It reads the pages of a log."),
  trusted("Server.entriesFrom", "7bf3a16354c1", "It copies entries from pages in a loop."),
  trusted("Server.sizeOf", "f165e8ba3b46", "It sums in a loop. The proof assumes nothing of the sum."),
  trusted("Server.compact", "3bb2d2262049", "It builds pages, and keeps the index of the last configuration."),
  trusted("Server.replaceAfter", "78a2b302b3fe", "It builds pages, and keeps the index of the last configuration."),
  trusted("Server.configurationIndex", "84aae483353f", "It uses a stored index, for which the specification searches."),
  trusted("Server.Voters", "249bd3ec5a4a", "It merges sorted arrays."),
  trusted("Server.Meet", "263874c228bc", "It compares arrays as text, and merges tables."),
  trusted("Server.InitServer", "3a4a2e0b4b28", "It accepts a configuration in two forms, and stores the settings."),
  trusted("Server.Configuration", "87771fe0fd45", "It stores places, which the specification lacks."),
  trusted("Replication.batchEnd", "b330cc56aa6c", "It sums in a loop."),
  trusted("Replication.Replicate", "d05d6566d37c", "It cuts entries into batches in a loop. Its twin is recursive."),
  trusted("Message.InstallSnapshot", "04b31a74a656", "It copies a configuration in its short form."),
  trusted("Server.configurationOf", "744b2b1b785d", "It expands the short form of a configuration.",
    "named.configuration"),
  trusted("Server.configurationIn", "22b88f2b542b", "It parses JSON, and caches the result.", "entry.value"),
  trusted("Server.namedBy", "5393f45abecf", "It yields the short form of a configuration.",
    "[configuration |-> configuration, members |-> Members(configuration)]"),
  trusted("Membership.sorted", "e26d687ad124", "It turns an array into a set.", "ids"),
  trusted("Membership.same", "dbde8a179fee", "It compares sorted arrays as text.", "a = b"),
  trusted("Membership.placed", "6dd797d71efe", "It adds places, which the specification lacks.", "configuration")
]

/** The entry for a definition such as `Server.compact`, if it is trusted. */
export const trustedAs = (id: string): TrustedFunction | undefined =>
  trustedFunctions.find(({ module, name }) => `${module}.${name}` === id)
