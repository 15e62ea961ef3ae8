/** Measures one section, and sends its table or its error to the parent: see main.ts. */
import { sections } from "./allSections.ts"

const [name, size] = process.argv.slice(2)
const reply = await sections.find((section) => section.name === name)!.measure(size === "quick").then(
  (table) => ({ table }),
  (error: unknown) => ({ error: String(error) })
)
process.send!(reply, () => process.exit())
