/** The twin of Reconfiguration.tla. Its variables are nested records. */
import { each } from "../../check/tools/protocol/twin/index.ts"
import type { Protocol } from "../../check/tools/protocol/twin/index.ts"
import { subsets } from "./subsets.ts"

interface Node {
  readonly term: number
  readonly role: "leader" | "follower"
}

interface Config {
  readonly members: ReadonlySet<string>
  readonly id: { readonly term: number; readonly version: number }
}

interface State {
  readonly node: Readonly<Record<string, Node>>
  readonly config: Readonly<Record<string, Config>>
}

const isMajority = (some: ReadonlyArray<string>, { members }: Config): boolean => 2 * some.length > members.size

const isNewer = ({ id: a }: Config, { id: b }: Config): boolean =>
  a.term > b.term || a.term === b.term && a.version > b.version

const isCommitted = ({ config, node }: State, leader: string): boolean => {
  const own = config[leader]!
  const agreeing = [...own.members].filter((v) =>
    config[v]!.id.term === own.id.term && config[v]!.id.version === own.id.version
    && node[v]!.term === node[leader]!.term
  )
  return isMajority(agreeing, own)
}

export const reconfiguration = (
  servers: ReadonlyArray<string>,
  maxTerm: number,
  maxVersion: number
): Protocol<State> => {
  const forAll = <T>(value: T): Record<string, T> => Object.fromEntries(servers.map((server) => [server, value]))
  return {
    init: subsets(servers).filter((members) => members.length > 0).map((members) => ({
      node: forAll<Node>({ term: 0, role: "follower" }),
      config: forAll({ members: new Set(members), id: { term: 0, version: 1 } })
    })),
    actions: {
      Elect: each(servers, subsets(servers), (s, candidate, voters) => {
        const term = s.node[candidate]!.term + 1
        if (term > maxTerm || !voters.includes(candidate)) return false
        const own = s.config[candidate]!
        if (!voters.every((v) => own.members.has(v)) || !isMajority(voters, own)) return false
        if (!voters.every((v) => s.node[v]!.term < term && !isNewer(s.config[v]!, own))) return false
        const node = { ...s.node }
        for (const v of voters) node[v] = { term, role: v === candidate ? "leader" : "follower" }
        return { node, config: { ...s.config, [candidate]: { ...own, id: { ...own.id, term } } } }
      }),
      Reconfigure: each(servers, servers, (s, leader, other) => {
        if (s.node[leader]!.role !== "leader" || leader === other) return false
        const old = s.config[leader]!
        if (old.id.version >= maxVersion || !isCommitted(s, leader)) return false
        const members = new Set(old.members)
        if (!members.delete(other)) members.add(other)
        const id = { term: s.node[leader]!.term, version: old.id.version + 1 }
        return { config: { ...s.config, [leader]: { members, id } } }
      }),
      SendConfig: each(
        servers,
        servers,
        (s, from, to) =>
          s.node[to]!.role === "follower" && isNewer(s.config[from]!, s.config[to]!)
          && { config: { ...s.config, [to]: s.config[from]! } }
      ),
      SendTerm: each(
        servers,
        servers,
        (s, from, to) =>
          s.node[from]!.term > s.node[to]!.term
          && { node: { ...s.node, [to]: { term: s.node[from]!.term, role: "follower" as const } } }
      )
    },
    always: {
      OneLeaderPerTerm: (s) => {
        const terms = Object.values(s.node).filter(({ role }) => role === "leader").map(({ term }) => term)
        return new Set(terms).size === terms.length
      }
    }
  }
}
