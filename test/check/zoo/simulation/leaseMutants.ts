/** Bugs in the server's timers that break an assumption of the proof of leases, each by a small margin. */
import type { Edit } from "../../../../check/zoo/mutants/Mutant.ts"

export interface LeaseMutant {
  /** The check that must find it. */
  readonly property: string
  readonly edits: ReadonlyArray<Edit>
}

const timers = "src/shell/replica/Timers.ts"

export const leaseMutants: Readonly<Record<string, LeaseMutant>> = {
  "short-contact-timer": {
    property: "IsSilenceOver",
    edits: [{ file: timers, from: "contact.set(electionTimeout.min)", to: "contact.set(electionTimeout.min - 0.1)" }]
  },
  "short-election-timer": {
    property: "IsSilenceOver",
    edits: [{
      file: timers,
      from: "min + (max - min) * random.nextDoubleUnsafe()",
      to: "min - random.nextDoubleUnsafe()"
    }]
  },
  "early-round": {
    property: "IsPast",
    edits: [{
      file: "src/shell/replica/Loop.ts",
      from: "rule(steps.server, group.elapsed())",
      to: "rule(steps.server, group.elapsed() + 2)"
    }]
  }
}
