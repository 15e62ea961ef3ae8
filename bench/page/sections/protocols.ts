/** `explore` on models such as users write, compared with TLC. */
import { grouped } from "../../../check/tools/support/figures.ts"
import { measureProtocols } from "../../protocol.ts"
import { compareTimes, duration, figure, tableOf, times } from "./cells.ts"
import type { Section } from "./Section.ts"

/** A time, and its ratio to TLC's. */
const beside = (tlcSeconds: number, seconds: number | undefined): string =>
  seconds === undefined ? "" : `${duration(seconds)}, ${times({ ratio: tlcSeconds / seconds })}`

export const protocols: Section = {
  name: "protocols",
  headline: { what: "Model-checking your protocol", peer: "TLC", by: "CPU time" },
  tools: ["Java"],
  seconds: 240,
  measure: async (quick) =>
    tableOf(
      [
        "model",
        "TLC, CPU time",
        "`lockstep explore`",
        "ratio",
        "with `--audit quick`",
        "with spreads",
        "states",
        "bytes a state",
        "state"
      ],
      (await measureProtocols(quick)).map((one) =>
        compareTimes(
          one.model,
          { theirs: [one.tlcSeconds], ours: [one.commandSeconds] },
          beside(one.tlcSeconds, one.quickSeconds),
          beside(one.tlcSeconds, one.spreadSeconds),
          grouped(one.states),
          figure(one.bytesPerState),
          one.shape
        )
      )
    )
}
