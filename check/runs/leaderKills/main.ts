/** `just leader-kills`: checks that commands take effect once while real leaders are killed. */
import { parseArgs } from "node:util"
import { minimumOf, runLeaderKills } from "./run.ts"

const usage = `Usage: just leader-kills [--commands 100000] [--kills 10] [--seconds 600] [--json]

Sends the commands to three server processes on loopback, kills the leader with SIGKILL at even intervals, and checks
that each command was applied once. Exit codes: 0 holds, 1 violated, 2 bad usage, 3 out of time, 130 interrupted.`

const options = {
  commands: { type: "string", default: "100000" },
  kills: { type: "string", default: "10" },
  seconds: { type: "string", default: "600" },
  json: { type: "boolean", default: false },
  help: { type: "boolean", default: false }
} as const

const end = (code: number, line: string): never => {
  console.error(line)
  return process.exit(code)
}

const parsed = () => {
  try {
    return parseArgs({ options }).values
  } catch (error) {
    return end(2, (error as Error).message)
  }
}

const flags = parsed()
if (flags.help) {
  console.log(usage)
  process.exit(0)
}
const count = (name: "commands" | "kills" | "seconds", min: number, max: number): number => {
  const value = Number(flags[name])
  if (Number.isInteger(value) && value >= min && value <= max) return value
  return end(2, `--${name} ${flags[name]}: expected an integer from ${min} to ${max}`)
}
const kills = count("kills", 1, 1000)
const commands = count("commands", minimumOf(kills), 10_000_000)
const outOfTime = AbortSignal.timeout(1000 * count("seconds", 1, 86_400))
const interrupt = new AbortController()
for (const name of ["SIGINT", "SIGTERM"]) process.once(name, () => interrupt.abort())

const outcome = await runLeaderKills({
  commands,
  kills,
  signal: AbortSignal.any([outOfTime, interrupt.signal]),
  onKill: ({ inFlight, replied, server, term }) =>
    console.error(`killed ${server}, the leader of term ${term}: ${replied} commands done, ${inFlight} in flight`)
}).catch((error: Error) =>
  interrupt.signal.aborted
    ? end(130, "interrupted")
    : outOfTime.aborted
    ? end(3, `undecided: the run did not end within ${flags.seconds} s`)
    : end(1, `violated: ${error.message}`)
)
const holds = outcome.violations.length === 0
const text = holds
  ? `${commands} commands through ${kills} leader kills: each was applied once, in the same order on all three servers`
  : outcome.violations.map((violation) => `violated: ${violation}`).join("\n")
console.log(flags.json ? JSON.stringify({ holds, commands, ...outcome }) : text)
process.exitCode = holds ? 0 : 1
