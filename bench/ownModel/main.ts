/** `main.ts [PATTERN] [--other CHECKOUT]` compares Lockstep with Porcupine on a user's own models: see bench/README.md. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { program } from "../cluster/commandLine.ts"
import { columns } from "../columns.ts"
import { cases } from "./cases.ts"
import { measure, sidesOf } from "./measure.ts"
import { tableOf } from "./table.ts"

await program(
  { other: { type: "string" } },
  ({ other }, patterns) => {
    const pattern = new RegExp(patterns.join("|"))
    const chosen = cases.filter(({ name }) => pattern.test(name))
    if (chosen.length === 0) throw new Error(`${pattern} matches none of ${cases.map(({ name }) => name).join(", ")}`)
    if (other === undefined) return { chosen, sides: sidesOf() }
    if (!existsSync(join(other, "check/tools/linearizability")))
      throw new Error(`--other ${other}: expected a checkout of Lockstep`)
    return { chosen, sides: [...sidesOf(), ...sidesOf(other, "other ")] }
  },
  async ({ chosen, sides }) => {
    const { head, rows } = tableOf(await measure(chosen, sides), sides)
    console.log(columns([head, ...rows].map((row) => row.map((cell) => cell.replaceAll("`", "")))))
    console.log(
      "\nTimes are CPU times, and a ratio above 1 favours Lockstep. A cold check is the first of its process."
    )
    console.log("The last two rows cover the cases that Porcupine decides.")
    return true
  },
  { allowPositionals: true }
)
