/** `lockstep/replica`, compared with hashicorp/raft. */
import { measureCounters } from "../../replica/measureCounters.ts"
import type { Round } from "../../replica/measureCounters.ts"
import type { Figures } from "../../replica/turn.ts"
import { both, compareRates, tableOf } from "./cells.ts"
import type { Comparison } from "./cells.ts"
import { requiredVersion } from "./requiredVersion.ts"
import { paceOf } from "./Section.ts"
import type { Section } from "./Section.ts"

const rowOf = (name: string, rounds: ReadonlyArray<Round>): Comparison => {
  const of = (figure: keyof Figures) => ({
    theirs: rounds.map(([theirs]) => theirs[figure]),
    ours: rounds.map(([, ours]) => ours[figure])
  })
  return compareRates(name, of("perSecond"), both(of("p99Ms")), both(of("cpuUs")))
}

export const replica: Section = {
  name: "replica",
  tools: ["Go"],
  seconds: 50,
  measure: async (quick) => {
    const { rounds, seconds, warmUp } = paceOf(quick)
    const { many, one } = await measureCounters(rounds, 1000 * seconds, 8000 * warmUp)
    return {
      ...tableOf(
        ["load", "hashicorp/raft, commands/s", "Lockstep", "ratio", "p99, ms", "CPU a command, µs"],
        [rowOf("1 submitter", one), rowOf("64 submitters", many)]
      ),
      versions: ["hashicorp/raft", "raft-boltdb/v2"].map((name) =>
        `${name} ${requiredVersion("replica/hashicorp", name)}`
      )
    }
  }
}
