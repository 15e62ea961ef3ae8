/** The obligations of spec/proof/Served.tla: a confirmed round of reads is fresh, at a leader or at a follower. */
import { symbol } from "../logic/index.ts"
import { nil, record, setOf, setWhere } from "../symbolic/index.ts"
import type { Sets } from "../symbolic/index.ts"
import { definitionIn } from "./modules.ts"
import type { Facts, Obligation } from "./Obligation.ts"
import type { Theory, Values } from "./Theory.ts"
import { anyIds, anyRead, constant, constants } from "./unknowns.ts"

/** An arbitrary element of `served`, in each of its four shapes: the round's `read` and `told` may be Nil. */
const anyServed = (w: string): Sets =>
  setOf(
    [nil, anyRead(`${w}.round.read`)].flatMap((read) =>
      [nil, constant(`${w}.round.told`, "Int")].map((told) =>
        record({
          ...constants(w, "Id", "at"),
          ...constants(w, "Int", "term number began"),
          confirmed: () => anyIds(`${w}.confirmed`),
          replied: () => setWhere("Int", (k) => symbol(`${w}.replied`, [k], "Bool")),
          round: () =>
            record({
              ...constants(`${w}.round`, "Int", "term number"),
              vouchers: () => anyIds(`${w}.round.vouchers`),
              read: () => read,
              told: () => told
            })
        })
      )
    )
  )

/** The obligations, and whether each depends on a function of src/raft. */
const statements: Readonly<Record<string, boolean>> = {
  BeginningIsSound: true,
  ConfirmingIsSound: true,
  ReplyingAtOnceIsSound: true,
  ReplyingAfterRoundIsSound: true,
  HearingConfirmationIsSound: true,
  HearingIndexIsSound: true,
  SoundStays: false,
  CommitsGrow: false,
  SoundIsFresh: true
}

/** `facts` and `ofReads` are the facts and the arbitrary values of the obligations of Reads.tla. */
export function* servedObligations(theory: Theory, facts: Facts, ofReads: Values): Generator<Obligation> {
  const rounds = { w: anyServed("w"), own: anyServed("own") }
  const values = { ...ofReads, ...rounds, ...constants("given", "Int", "term number index") }
  for (const [name, readsSource] of Object.entries(statements)) {
    const { params } = definitionIn(theory.modules, name)
    const forEachShape = params.filter((param) => Object.hasOwn(rounds, param)).map((w) => `\\A ${w} \\in ${w} : `)
    const goal = `${forEachShape.join("")}${name}(${params.join(", ")})`
    yield* theory.claim(`served ${name}`, { facts, values, goal, source: readsSource ? theory.request.source : "both" })
  }
}
