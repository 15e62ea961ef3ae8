/** Recognizes JSON lines that are meant for another command: each kind of JSON Lines file has its own command. */

const kinds = [
  { has: ["op", "call"], command: "verify", are: "what clients saw" },
  { has: ["format", "settings"], command: "validate", are: "steps of Lockstep's servers" },
  { has: ["node", "term", "last"], command: "conform", are: "what any Raft has logged" }
] as const

/** What a message says of a line that isn't for the command that it was given to, but for another one; else nothing. */
export const whose = (line: unknown, given: typeof kinds[number]["command"]): string => {
  if (typeof line !== "object" || line === null) return ""
  const kind = kinds.find(({ has }) => has.every((name) => name in line))
  return kind === undefined || kind.command === given ? "" : ` (${kind.are}: for lockstep ${kind.command})`
}
