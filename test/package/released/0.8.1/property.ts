// A test with fast-check 4, which names the type of the property and reads the details of its run.
import fc from "fast-check"
import { kv } from "lockstep/linearizability"
import { linearizable } from "lockstep/linearizability/fast-check"

const commands = fc.constant({ op: "get", key: "x", run: async (store: { value: null }) => store.value })
const property = linearizable(kv, { system: () => ({ value: null }), commands })

const { counterexample } = await fc.check(property)
export const choices: ReadonlyArray<number> | undefined = counterexample?.[0].choices

type Inputs = typeof property extends fc.IAsyncProperty<infer Ts> ? Ts : never
const named: fc.IAsyncProperty<Inputs> = property
const again: typeof property = named
await fc.assert(again).then(() => fc.sample(again, 1)[0]?.[0].clients)
