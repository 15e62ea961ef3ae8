/**
 * Measures `lockstep drive`.
 *
 *   node bench/drive.ts speed [-- COMMAND ARGS]
 *   node bench/drive.ts search [--seeds N] [--scenario NAME] [--ignore RULE]... [--shrink] -- COMMAND ARGS
 *
 * `speed` times one default campaign, by default with a trivial adapter. `search` runs one campaign for each seed, and
 * prints the steps until a rule is violated; with `--shrink`, also the length of the shrunk run and the loss.
 */
import { fileURLToPath } from "node:url"
import { parseArgs } from "node:util"
import type { Adapter } from "../check/tools/driver/adapter/Adapter.ts"
import { spawnAdapter } from "../check/tools/driver/adapter/spawnAdapter.ts"
import { Campaign, drive } from "../check/tools/driver/campaign/drive.ts"
import type { Options } from "../check/tools/driver/campaign/Report.ts"
import type { Rule } from "../check/tools/driver/run/Violation.ts"
import { median } from "../check/tools/support/statistics.ts"

const { values, positionals: [mode, command, ...args] } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: "string", default: "10" },
    scenario: { type: "string" },
    ignore: { type: "string", multiple: true },
    shrink: { type: "boolean" }
  }
})

const speed = async (adapter: Adapter): Promise<void> => {
  const [began, cpu] = [performance.now(), process.cpuUsage()]
  const { verdict, summary: { steps } } = await drive(adapter)
  const rate = Math.round(steps / (performance.now() - began) * 1000)
  const { user, system } = process.cpuUsage(cpu)
  const cost = ((user + system) / steps).toFixed(1)
  console.log(`${verdict}: ${steps} steps, ${rate} a second; the driver's CPU time is ${cost} µs a step`)
}

const searchOnce = async (adapter: Adapter, options: Options): Promise<{ steps: number; outcome: string }> => {
  if (!values.shrink) {
    const campaign = new Campaign(adapter, options)
    const rule = (await campaign.search())?.run.violation?.rule
    return { steps: rule ? campaign.summary.steps : Infinity, outcome: rule ?? "nothing" }
  }
  const report = await drive(adapter, options)
  if (report.verdict !== "violated") return { steps: Infinity, outcome: report.verdict }
  const { violation, transcript, search, loss } = report.finding
  const outcome = `${violation.rule}, ${transcript.length} steps, ${JSON.stringify(search)}, `
    + (loss ? `${loss.violation.rule} in ${loss.transcript.length} steps` : "no further loss")
  return { steps: report.summary.steps, outcome }
}

const search = async (adapter: Adapter): Promise<void> => {
  const all: Array<number> = []
  for (let seed = 1; seed <= Number(values.seeds); seed++) {
    const options = { seed, scenario: values.scenario, ignore: values.ignore as Array<Rule> | undefined }
    const { steps, outcome } = await searchOnce(adapter, options)
    console.log(`seed ${seed}: ${steps} steps: ${outcome}`)
    all.push(steps)
  }
  console.log(`median ${median(all)} steps, at most ${Math.max(...all)}`)
}

const trivial = fileURLToPath(new URL("trivialAdapter.ts", import.meta.url))

if (mode === "speed" || mode === "search" && command !== undefined) {
  const adapter = command === undefined ? spawnAdapter(process.execPath, [trivial]) : spawnAdapter(command, args)
  try {
    await (mode === "speed" ? speed : search)(adapter)
  } finally {
    await adapter.close()
  }
} else {
  console.error("usage: node bench/drive.ts speed [-- COMMAND ARGS] | search [FLAGS] -- COMMAND ARGS")
  process.exitCode = 2
}
