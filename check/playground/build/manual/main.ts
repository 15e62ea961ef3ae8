/** `node main.ts FILE` builds the manual's archive. `--package` makes it smaller, and equal for equal sources. */
import { writeFileSync } from "node:fs"
import { basename, join } from "node:path"
import { inCourseOrder } from "../../lessonNames.ts"
import { packManual } from "../../ManualArchive.ts"
import { parseLesson } from "../../page/lessons/parseLesson.ts"
import { Inputs } from "./Inputs.ts"
import { renderManual } from "./renderManual.ts"

const [output = "manual.json.br", flag] = process.argv.slice(2)
const inputs = new Inputs(join(import.meta.dirname, "../../../.."))
const here = "check/playground/build/manual"
const mermaid = "node_modules/@mermaid-js/tiny"

// The code of the build is an input too.
const code = ["ManualArchive.ts", "lessonNames.ts", "page/lessons/parseLesson.ts"]
for (const file of [...inputs.entries(here), ...code.map((name) => `check/playground/${name}`), "package-lock.json"]) {
  inputs.kind(file)
}

const directory = "check/playground/lessons"
const ids = inputs.entries(directory).filter((file) => file.endsWith(".txt")).map((file) => basename(file, ".txt"))
const lessons = new Map(
  inCourseOrder(ids).map((id) => {
    const { challenge, title } = parseLesson(id, inputs.text(`${directory}/${id}.txt`))
    return [id, challenge === undefined ? title : `Challenge: ${title}`]
  })
)

const licenses = ["LICENSE", `${mermaid}/LICENSE`, `${mermaid}/THIRD_PARTY_NOTICES`]
const assets = {
  // Without this file, GitHub Pages would pass a published branch through Jekyll.
  ".nojekyll": "",
  "assets/manual.css": inputs.text(`${here}/manual.css`),
  "assets/diagrams.js": inputs.text(`${here}/diagrams.js`),
  "assets/mermaid.js": inputs.text(`${mermaid}/dist/mermaid.tiny.js`),
  "assets/licenses.txt": licenses.map((file) => `${file}\n${inputs.text(file)}`).join("\n")
}

const { images, problems, texts } = renderManual(inputs, lessons)
for (const problem of problems) console.error(problem)
const archive = { texts: { ...texts, ...assets }, images, problems, inputs: inputs.stamps }
writeFileSync(output, flag === "--package" ? packManual({ ...archive, inputs: {} }, 9) : packManual(archive, 1))
