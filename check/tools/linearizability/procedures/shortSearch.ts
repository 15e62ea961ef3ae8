import type { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import { OUT_OF_TIME, undecidedBy } from "../history/Procedure.ts"
import type { Budget, Found, Part } from "../history/Procedure.ts"
import { Depth } from "./depth.ts"
import { Machine } from "./machine.ts"
import { bytesOfEach } from "./race.ts"
import { limited } from "./work.ts"

/** The first few thousand choices of the depth-first search. A limit of work would allow fewer for a larger state. */
export const shortSearch = (history: History, model: Model, part: Part, budget: Budget): Found =>
  limited(budget, () => {
    const machine = new Machine(model)
    return machine.search(() => {
      const search = new Depth(part, machine.kindsOf(history, part), machine, bytesOfEach(budget))
      for (let left = 2 ** 11 + 4 * part.rows.length; left >= 0; left--) {
        const found = search.advance()
        if (found !== undefined) return found
      }
      return OUT_OF_TIME
    })
  }, undecidedBy)
