/** `explore` on models such as users write, compared with TLC. */
import { grouped } from "../../../check/tools/support/figures.ts"
import { measureProtocols } from "../../protocol.ts"
import { compareTimes, duration, figure, tableOf, times } from "./cells.ts"
import type { Section } from "./Section.ts"

export const protocols: Section = {
  name: "protocols",
  tools: ["Java"],
  seconds: 170,
  measure: async (quick) =>
    tableOf(
      [
        "model",
        "TLC, CPU time",
        "`lockstep explore`",
        "ratio",
        "with `--audit quick`",
        "states",
        "bytes a state",
        "state"
      ],
      (await measureProtocols(quick)).map((one) =>
        compareTimes(
          one.model,
          { theirs: [one.tlcSeconds], ours: [one.commandSeconds] },
          `${duration(one.quickSeconds)}, ${times({ ratio: one.tlcSeconds / one.quickSeconds })}`,
          grouped(one.states),
          figure(one.bytesPerState),
          one.shape
        )
      )
    )
}
