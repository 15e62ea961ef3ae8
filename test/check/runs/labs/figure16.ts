/** Figure 16 of the paper as a picture, of our own trials. `node test/check/runs/labs/figure16.ts` writes it. */
import { writeFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { chart } from "../../tools/support/plot.ts"
import { figure16, figure16Timeouts } from "../../../../check/runs/labs/statistics.ts"

/** Milliseconds: where the picture begins and ends. */
const [earliest, latest] = [50, 20_000]

const colours = ["#b2182b", "#e08214", "#8c6d1f", "#4d9221", "#2166ac", "#762a83"]

/** Up by one trial at the time it was over; flat from the last one that was over in time. */
const curve = (downtimes: ReadonlyArray<number>): ReadonlyArray<readonly [time: number, percent: number]> => {
  const over = downtimes.filter((time) => time < latest)
  const percent = (n: number) => 100 * n / downtimes.length
  return [[earliest, 0], [over[0] ?? latest, 0], ...over.map((time, n) => [time, percent(n + 1)] as const), [latest, percent(over.length)]]
}

/** The whole picture; with 1,000 trials a curve it looks like the paper's. */
export const figure16Svg = (trials: number, seed: number): string =>
  chart("Time without a leader, by the range of election timeouts", [{
    title: "Time without a leader, by the range of election timeouts",
    across: { title: "milliseconds", ticks: [earliest, 200, 1_000, 5_000, latest], scale: "logarithmic" },
    up: { title: "elections over, %", ticks: [0, 25, 50, 75, 100], scale: "linear" },
    curves: figure16Timeouts.map((max, n) => ({
      name: `150–${max} ms`,
      colour: colours[n]!,
      points: curve(figure16(max, max === 150 ? 20 : trials, seed).downtimes)
    }))
  }])

if (import.meta.main) writeFileSync(fileURLToPath(new URL("../../../../check/runs/labs/figure-16.svg", import.meta.url)), figure16Svg(500, 1))
