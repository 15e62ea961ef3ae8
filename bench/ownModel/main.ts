/** `main.ts [PATTERN] [--other CHECKOUT]` compares Lockstep with Porcupine on a user's own models: see bench/README.md. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { program } from "../cluster/commandLine.ts"
import { columns } from "../columns.ts"
import { cases, choices, generated, recordings } from "./cases.ts"
import { measure, sidesOf, sidesWithChoices } from "./measure.ts"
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
    for (const group of [generated, recordings, choices]) {
      const some = group.filter((one) => chosen.includes(one))
      if (some.length === 0) continue
      const used = group === choices ? sidesWithChoices : sides
      const { head, rows } = tableOf(await measure(some, used), used)
      console.log(`${columns([head, ...rows].map((row) => row.map((cell) => cell.replaceAll("`", ""))))}\n`)
    }
    console.log(
      "Times are CPU times, and a ratio above 1 favours Lockstep. A cold check is the first of its process."
    )
    console.log("The last two rows cover the cases that Porcupine decides.")
    return true
  },
  { allowPositionals: true }
)
