/** Mutants of the Raft core as adapters for `lockstep drive`. */
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { temporaryDirectory } from "../../support/temporary.ts"
import type { CoreOptions } from "../runs/driver/coreAdapter.ts"
import type { Adapter } from "../../../check/tools/driver/adapter/Adapter.ts"
import { spawnAdapter } from "../../../check/tools/driver/adapter/spawnAdapter.ts"
import { MutantError } from "../../../check/zoo/mutants/Mutant.ts"
import { mutants } from "../../../check/zoo/mutants/mutants.ts"
import { makeMutant } from "../../../check/zoo/mutants/Workshop.ts"

const hooks = new URL("../../../check/zoo/hooks.ts", import.meta.url).href
const serveCore = fileURLToPath(new URL("../runs/driver/serveCore.ts", import.meta.url))

/** Runs the mutated core in a process of its own for the duration of `use`. */
export const withMutant = async <A>(
  id: string,
  options: CoreOptions,
  use: (adapter: Adapter) => Promise<A>
): Promise<A> => {
  const mutant = mutants.find((mutant) => mutant.id === id)
  if (mutant === undefined) throw new MutantError(`The zoo has no mutant ${id}.`)
  const directory = temporaryDirectory()
  const file = makeMutant(join(directory, id), id, mutant.edits, mutant.given?.code)
  const adapter = spawnAdapter(process.execPath, ["--import", hooks, serveCore, JSON.stringify(options)], {
    env: { ...process.env, LOCKSTEP_MUTANT: file }
  })
  return await use(adapter).finally(() => adapter.close())
}
