/** `node bench/playground.ts`: the playground's size, its time until usable, and the time of a step in a long run. */
import { gzipSync } from "node:zlib"
import type { Page } from "playwright-core"
import { begin, messageName, scenarioOf, step } from "../check/models/scenario/Stepper.ts"
import type { RaftMoment } from "../check/models/scenario/Stepper.ts"
import { playgroundPage } from "../check/playground/playgroundPage.ts"
import { chromium, startPlayground } from "../test/support/Playground.ts"

const steps = 2000

/** Five servers that replicate one write after another. */
const longRun = (): string => {
  let moment = step(begin(["servers 5"]) as RaftMoment, "timeout s1").at(-1)!
  while (moment.depth < steps) {
    const [first] = moment.inFlight
    const command = first === undefined
      ? `propose s1 v${moment.depth}`
      : `deliver ${messageName(moment, first.position)}`
    moment = step(moment, command).at(-1)!
  }
  return scenarioOf(moment)
}

const median = (values: ReadonlyArray<number>): string =>
  `${values.toSorted((a, b) => a - b)[values.length >> 1]?.toFixed(0)} ms`

/**
 * Clocks of CPU time in milliseconds, which other programs do not advance. `ProcessTime` counts all threads of the tab
 * since it opened; `ThreadTime` counts its main thread since this call.
 */
const cpuClocks = async (page: Page): Promise<(clock: "ProcessTime" | "ThreadTime") => Promise<number>> => {
  const session = await page.context().newCDPSession(page)
  await session.send("Performance.enable")
  return async (clock) =>
    1000 * ((await session.send("Performance.getMetrics")).metrics.find(({ name }) => name === clock)?.value ?? NaN)
}

/** Presses a key, and waits until the next frame is drawn. */
const press = (key: string): string =>
  `new Promise((done) => {
  document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "${key}", bubbles: true }))
  requestAnimationFrame(() => setTimeout(done))
})`

const html = await playgroundPage()
const kilobytes = (bytes: number): string => `${Math.round(bytes / 1000)} kB`
console.log(`Size: ${kilobytes(Buffer.byteLength(html))}, ${kilobytes(gzipSync(html).length)} gzipped`)

if (chromium === undefined) {
  console.log("Chromium is not on the PATH: no times were measured")
} else {
  const playground = await startPlayground()
  const [elapsed, used]: [Array<number>, Array<number>] = [[], []]
  for (let n = 0; n < 3; n++) {
    const page = await playground.open()
    elapsed.push(await page.evaluate<number>("performance.now()"))
    used.push(await (await cpuClocks(page))("ProcessTime"))
  }
  console.log(`Usable after: ${median(elapsed)} elapsed, ${median(used)} of CPU time (median of 3)`)

  const page = await playground.open({ scenario: longRun() })
  await page.evaluate(press("End"))
  const keys = ["ArrowLeft", "ArrowRight"].flatMap((key) => Array.from({ length: 20 }, () => key))
  const read = await cpuClocks(page)
  for (const key of keys) await page.evaluate(press(key))
  const each = await read("ThreadTime") / keys.length
  console.log(`A step near step ${steps}: ${each.toFixed(1)} ms of CPU time (mean of ${keys.length})`)
  await playground.close()
}
