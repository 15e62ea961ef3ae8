import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { parseVariables } from "../../../../check/tools/tlc/Counterexample.ts"
import { readDump } from "../../../../check/tools/tlc/readDump.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const directory = temporaryDirectory()

const read = (text: string) => {
  const file = join(directory, "graph.dot")
  writeFileSync(file, text)
  return readDump(file)
}

const dump = String.raw`strict digraph DiskGraph {
subgraph cluster_graph {
-12 [label="/\\ x = 0\n/\\ said = {\"a\",\n  \"\\n/\\\\ y = 1\"}",style = filled]
-12 -> 7 [label="Inc",color="black",fontcolor="black"];
7 [label="/\\ x = 1\n/\\ said = {}"];
7 -> 7 [label="Self",color="black",fontcolor="black"];
7 -> 7 [label="Self",color="black",fontcolor="black"];
{rank = same; -12;7;}
}
}
`

test("a dump gives its states and every edge, including repeated edges and self-loops", async () => {
  const { edges, initial, states } = await read(dump)
  expect([initial, edges]).toEqual([[0], [[0, "Inc", 1], [1, "Self", 1], [1, "Self", 1]]])
  expect(states.map(parseVariables)).toEqual([
    { x: 0, said: { $set: expect.arrayContaining(["a", "\n/\\ y = 1"]) } },
    { x: 1, said: { $set: [] } }
  ])
})

test("a dump that ends early or has a broken line is refused", async () => {
  await expect(read(dump.slice(0, dump.indexOf("7 -> 7")))).rejects.toThrow("ends too early")
  await expect(read('7 [label="x = 1]\n{rank}')).rejects.toThrow("neither a state nor an edge: 7 [label=")
})
