/** The explorer on Lockstep's own models, compared with TLC. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { basename } from "node:path"
import { projectJar, tlcModel } from "../../../check/models/compare/TlcModel.ts"
import { loadModels } from "../../../check/models/table/load.ts"
import { grouped } from "../../../check/tools/support/figures.ts"
import { progress } from "../../cluster/commandLine.ts"
import { lockstepProgram } from "../../cluster/kinds.ts"
import { wholeProcess } from "../../wholeProcess.ts"
import { compareTimes, duration, tableOf } from "./cells.ts"
import type { Comparison } from "./cells.ts"
import type { Section } from "./Section.ts"

const compare = async (name: string): Promise<Comparison> => {
  progress(`the model ${name}`)
  const spec = loadModels().find((model) => model.name === name)!
  const tlc = await Effect.runPromise(Effect.provide(tlcModel(spec, { workers: 2 }), NodeServices.layer))
  const ours = await wholeProcess(process.execPath, [lockstepProgram, "explore", name, "--workers", "1", "--json"])
  if (ours.status !== 0) throw new Error(`explore ${name}: exit code ${ours.status}`)
  const { distinct, seconds } = JSON.parse(ours.stdout) as Record<"distinct" | "seconds", number>
  if (distinct !== tlc.distinct)
    throw new Error(`${name}: the explorer finds ${distinct} states, and TLC ${tlc.distinct}`)
  const walls = { theirs: [tlc.seconds], ours: [ours.wallMs / 1000] }
  return compareTimes(`\`${name}\`, ${grouped(distinct)} states`, walls, duration(seconds))
}

export const models: Section = {
  name: "models",
  headline: { what: "Model-checking Lockstep", peer: "TLC", by: "wall time" },
  tools: ["Java"],
  seconds: 80,
  measure: async (quick) => {
    const rows: Array<Comparison> = []
    for (const name of quick ? ["kv-expiry"] : ["kv-expiry", "shards-two-clients", "bench"])
      rows.push(await compare(name))
    const jar = await Effect.runPromise(Effect.provide(projectJar, NodeServices.layer))
    return {
      ...tableOf(["model", "TLC, 2 workers", "`lockstep explore`, 1 worker", "ratio", "the search alone"], rows),
      versions: [`TLC from \`${basename(jar)}\``]
    }
  }
}
