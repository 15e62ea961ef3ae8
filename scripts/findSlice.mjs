// node scripts/findSlice.mjs TOPIC [spec|code]
// Prints a line for a .hints file for each unproved obligation of a topic, such as "rule TimeoutAction".
import { readFileSync } from "node:fs"
import { findSlice } from "../check/models/proof/findSlice.ts"
import { startSolver } from "../check/models/proof/logic/Solver.ts"
import { Hints } from "../check/models/proof/obligations/Hints.ts"
import { defaultLimit, prove } from "../check/models/proof/prove.ts"

const [topic, source = "spec"] = process.argv.slice(2)
const fail = (message) => {
  console.error(message)
  process.exit(2)
}
if (!topic || !["spec", "code"].includes(source)) fail("usage: node scripts/findSlice.mjs TOPIC [spec|code]")

const read = (path) => readFileSync(new URL(`../${path}`, import.meta.url), "utf8")
const file = "spec/proof/Abstract.hints"
const hints = new Hints({ [file]: read(file) })
const expansive = hints.about("set", "Expansive").flatMap((set) => hints.factsIn(set))
const solver = await startSolver()
const limit = defaultLimit / 5
const wanted = (each) => each === topic
const { failed, refusal, results } = await prove({ sources: { read }, source, solvers: [solver], limit, wanted })
if (refusal !== undefined) fail(refusal.message)
if (results.length === 0) fail(`no obligation has the topic ${JSON.stringify(topic)}`)
console.error(`${failed.length} of ${results.length} obligations need a new slice`)
for (const obligation of failed) {
  const slice = await findSlice(solver, obligation, expansive, limit)
  if (slice === undefined) process.exitCode = 1
  console.log(slice ? `slice ${obligation.name}: ${slice.join(" ")}` : `# no slice found for ${obligation.name}`)
}
