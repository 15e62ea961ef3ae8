// Runs one server of Site's counter in a process of its own: node counterServer.ts CLUSTER ID DATA
import * as Schema from "effect/Schema"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { start } from "../../../../src/replica/node/start.ts"

const [cluster, id, data] = process.argv.slice(2)
const schemas = { state: Schema.Number, command: Schema.Number }
const counter = defineMachine({
  name: "counter",
  version: 1,
  ...schemas,
  initial: 0,
  apply: (sum, n) => [sum + n, sum + n]
})
await (await start(counter, { cluster, id, data, logLevel: "None" })).stopped()
