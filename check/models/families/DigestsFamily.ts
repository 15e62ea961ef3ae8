/** The models of spec/Digests.tla: the comparison of the servers' states. */
import { Members } from "../../../src/raft/Server.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { actions, InitWorld, propertiesOf, setOf, sometimes } from "../raft/Digests.ts"
import type { DigestsWorld } from "../raft/Digests.ts"
import { toTla } from "../table/Encode.ts"
import type { DigestsSpec } from "../table/Table.ts"
import { budget, restarts } from "./Bound.ts"
import { fieldsOf, tlcModule } from "./Family.ts"
import type { Family, Variables } from "./Family.ts"

const decode = (variables: Variables): DigestsWorld => {
  const { answers, faulty, servers } = fieldsOf<DigestsWorld>(variables, ["servers", "answers", "faulty"])
  // TLC prints an empty function as an empty sequence.
  const entries = Object.entries(servers)
    .map(([i, s]) => [i, { ...s, round: { ...s.round, digests: { ...s.round.digests } } }] as const)
  return { servers: Object.fromEntries(entries), answers: setOf(answers), faulty: setOf(faulty) }
}

const lines = ({ answers, faulty, servers }: DigestsWorld): ReadonlyArray<string> => [
  ...Object.entries(servers).map(([i, s]) => `${i} ${canonical(s)}`),
  `answers ${canonical(answers)}`,
  `faulty ${canonical(faulty)}`
]

export const digests: Family<DigestsSpec, DigestsWorld> = {
  bounds: { restarts: budget("restarts", restarts) },
  define: (spec) => ({
    actor: "cluster",
    init: InitWorld(spec),
    left: spec.left,
    moves: Members(spec.configuration).flatMap((i) =>
      actions.map((action) => ({ ...action, by: i, next: (w: DigestsWorld) => action.next(w, i, w.servers[i]!, spec) }))
    ),
    properties: propertiesOf(spec),
    sometimes,
    module: (outline) =>
      tlcModule(spec, outline, {
        extends: "Digests",
        constants: { Last: spec.last },
        defined: { Configuration: toTla(spec.configuration), Budgets: toTla(spec.left) }
      }),
    decode,
    lines
  })
}
