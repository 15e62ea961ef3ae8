/** Prints, as JSON, the text of the shortest counterexample to each `{ model, name }` of its argument. */
import { layerOf } from "../../../../check/models/compare/Layer.ts"
import { counterexampleText } from "../../../../check/models/counterexample/counterexampleText.ts"
import { explore } from "../../../../check/tools/explorer/Explore.ts"
import { modelNamed } from "../../../../check/zoo/models.ts"
import type { Expected } from "../../../../check/zoo/mutants/Mutant.ts"

const texts: Array<string> = []
for (const { model, name } of JSON.parse(process.argv[2]!) as ReadonlyArray<Expected>) {
  const spec = modelNamed(model)
  const { result } = await explore({ ...layerOf(spec).reduced(name), isKnownPure: true })
  const violation = result.violations.find((one) => one.kind === "property")
  if (violation === undefined) throw new Error(`${model} does not violate ${name}`)
  texts.push(counterexampleText(spec, violation.trace.map(({ world }) => world), `${model} violates ${name}`, name))
}
console.log(JSON.stringify(texts))
