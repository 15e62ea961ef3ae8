/** `lockstep verify` on long histories of transactions. */
import { mkdtempSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { grouped } from "../../../check/tools/support/figures.ts"
import { progress } from "../../cluster/commandLine.ts"
import { lockstepProgram } from "../../cluster/kinds.ts"
import { removeWithUs } from "../../cluster/leftovers.ts"
import { generated } from "../../ordinaryFiles.ts"
import { wholeProcess } from "../../wholeProcess.ts"
import { duration, figure } from "./cells.ts"
import type { Section } from "./Section.ts"

/** `flags` are those of the generator, and `status` is the exit code that `lockstep verify` must have. */
const histories = [
  { count: 200_000, what: "on lists, 20 clients", flags: "--clients 20 --open 0.001", status: 0 },
  { count: 200_000, what: "on registers, 20 clients", flags: "--clients 20 --workload register", status: 0 },
  { count: 200_000, what: "on lists, with a late anomaly", flags: "--clients 20 --plant G2-item", status: 1 },
  {
    count: 5000,
    what: "on 30 registers, blind writes of 300 clients",
    flags: "--workload register --clients 300 --keys 30 --writes 1000000",
    status: 0
  }
]

export const isolation: Section = {
  name: "isolation",
  tools: [],
  seconds: 30,
  measure: async (quick) => {
    const folder = mkdtempSync(join(tmpdir(), "bench-isolation-"))
    removeWithUs(folder)
    const file = join(folder, "history.edn")
    const rows: Array<ReadonlyArray<string>> = []
    for (const { count, flags, status, what } of histories) {
      const size = quick ? count / 50 : count
      const name = `${grouped(size)} ${what}`
      progress(name)
      writeFileSync(file, generated("generate.ts", "--transactions", `${size}`, ...flags.split(" ")))
      const ended = await wholeProcess(process.execPath, [lockstepProgram, "verify", file], true)
      if (ended.status !== status) throw new Error(`${name}: exit code ${ended.status}, and not ${status}`)
      rows.push([name, duration(ended.wallMs / 1000), `${figure(ended.rssMb)} MB`])
    }
    return { head: ["transactions", "wall time", "peak memory"], rows }
  }
}
