/** The end of a test run's output: the slowest files, the skipped tests and the seed. */
import type { Reporter, TestModule, Vitest } from "vitest/node"
import { seed } from "./seed.ts"

/** With LOCKSTEP_STRICT=1, any other skip fails the run. A pattern matches `FILE > SUITE > TEST`. */
const allowedSkips: ReadonlyArray<readonly [pattern: RegExp, reason: string]> = [
  [/\/Clients\.slow\.test\.ts > (?!ioredis)(.* > works as it comes$|locks > )/, "CI installs no other Redis clients"],
  [/\/manualLock\.slow\.test\.ts > /, "CI does not install redis-py"],
  [/\/currentTlc\.slow\.test\.ts > A current TLC /, "CI has only the pinned TLC"],
  [/\/plusCal\.slow\.test\.ts > the pinned jar > .* in Unicode$/, "the pinned TLC reads no Unicode operators"],
  [/\/publicHistories\.slow\.test\.ts > /, "these histories are not in the repository"],
  [/\/explainRules\.slow\.test\.ts > .* for each unsafe mutant of the zoo$/, "only LOCKSTEP_SWEEP=1 asks for it"]
]

const slowest = (modules: ReadonlyArray<TestModule>): ReadonlyArray<string> =>
  modules
    .map((module) => {
      const { collectDuration, duration } = module.diagnostic()
      return { file: module.relativeModuleId, seconds: (collectDuration + duration) / 1000 }
    })
    .sort((a, b) => b.seconds - a.seconds)
    .slice(0, 10)
    .map(({ file, seconds }) => `${seconds.toFixed(1).padStart(5)} s  ${file}`)

export class Summary implements Reporter {
  #vitest!: Vitest

  onInit(vitest: Vitest): void {
    this.#vitest = vitest
  }

  onTestRunEnd(modules: ReadonlyArray<TestModule>): void {
    const { tagsFilter, testNamePattern } = this.#vitest.config
    const allowed: Array<string> = []
    const others: Array<string> = []
    for (const test of modules.flatMap((module) => [...module.children.allTests("skipped")])) {
      // Vitest also reports the tests that `-t` or `--tagsFilter` leaves out as skipped.
      if (testNamePattern?.test(test.fullName) === false) continue
      if (tagsFilter?.includes(test.tags.includes("long") ? "!long" : "long")) continue
      const name = `${test.module.relativeModuleId} > ${test.fullName}`
      const reason = allowedSkips.find(([pattern]) => pattern.test(name))?.[1]
      const result = test.result()
      if (reason !== undefined) allowed.push(`${name}: ${reason}`)
      else others.push(result.state === "skipped" && result.note ? `${name}: ${result.note}` : name)
    }
    const isStrict = process.env["LOCKSTEP_STRICT"] === "1"
    if (isStrict && others.length > 0) process.exitCode = 1
    this.#print("Slowest files", slowest(modules))
    this.#print("Skipped, as test/support/summary.ts allows", allowed)
    this.#print(isStrict ? "FAILED: LOCKSTEP_STRICT=1 forbids these skips" : "Skipped", others)
    if (tagsFilter?.includes("!long")) this.#vitest.logger.log("To run the long tests: npm test -- --long")
    this.#vitest.logger.log(`LOCKSTEP_SEED=${seed}`)
  }

  #print(heading: string, lines: ReadonlyArray<string>): void {
    if (lines.length > 0) this.#vitest.logger.log([`${heading}:`, ...lines].join("\n  "))
  }
}
