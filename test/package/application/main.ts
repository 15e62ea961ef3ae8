/** Uses all that depends on Effect's internals. Each run continues with the data of the one before. */
import { Chunk, HashMap, HashSet, Option, Schema } from "effect"
import * as fc from "fast-check"
import { CommandFailed, defineMachine, simulate, start } from "lockstep/replica"
import assert from "node:assert/strict"
import { readFileSync } from "node:fs"
import { z } from "zod"

class File extends Schema.Class<File>("File")({
  bytes: Schema.Uint8Array,
  tags: Schema.HashSet(Schema.Array(Schema.String)),
  dates: Schema.Chunk(Schema.Option(Schema.Date))
}) {}

const files = defineMachine({
  name: "files",
  version: 1,
  state: Schema.HashMap(Schema.Int, File),
  command: z.union([z.object({ at: z.date() }), z.literal("scribble")]),
  initial: HashMap.empty(),
  apply: (state, command) => {
    if (command === "scribble") return [state, { byte: HashMap.getUnsafe(state, 0).bytes[0]!++ }]
    const file = new File({
      bytes: Uint8Array.of(7),
      tags: HashSet.make(["a"]),
      dates: Chunk.of(Option.some(command.at))
    })
    return [HashMap.set(state, HashMap.size(state), file), null]
  }
})

const node = await start(files, { cluster: "cluster.json", data: "data", timeout: "1 hour" })
for (let n = 0; n < 50; n++) await node.submit({ at: new Date(n) })
await assert.rejects(
  node.submit("scribble"),
  (error) => error instanceof CommandFailed && error.cause instanceof TypeError
)
await assert.rejects(node.submit({ at: 1 } as never), { _tag: "InvalidCommand" })
const { bytes, dates, tags } = await node.read((state) => HashMap.getUnsafe(state, 0))
assert.deepEqual([bytes[0], [...tags, ...dates].map(Object.isFrozen)], [7, [true, true]])
const { http } = JSON.parse(readFileSync("cluster.json", "utf8")).servers.s1
assert.equal((await fetch(`http://${http}/status`)).status, 200)
console.log(await node.read(HashMap.size))
await node.close()

await simulate(files, { commands: fc.record({ at: fc.date({ noInvalidDate: true }) }), runs: 5, seed: 1 })
