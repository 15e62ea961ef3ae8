/**
 * A serializable history of any length in the text format of Plume, listed session by session as its files are:
 *
 *     node test/check/tools/transactions/generatePlume.ts 100000 > /tmp/h.txt
 */
import { Random } from "../../../../check/tools/support/Random.ts"

const SESSIONS = 25
const KEYS = 10_000
const STEPS = 10

/** The text of so many transactions. Half of their steps are reads. */
export const generatePlume = (transactions: number, seed: number = 1): string => {
  const random = new Random(seed)
  const values = new Int32Array(KEYS)
  const sessions = Array.from({ length: SESSIONS }, (): Array<string> => [])
  for (let t = 0; t < transactions; t++) {
    const session = random.below(SESSIONS)
    const steps = Array.from({ length: STEPS }, () => {
      const key = random.below(KEYS)
      return `${random.percent(50) ? `r(${key},${values[key]}` : `w(${key},${++values[key]!}`},${session},${t})\n`
    })
    sessions[session]!.push(steps.join(""))
  }
  return sessions.flat().join("")
}

if (import.meta.main) process.stdout.write(generatePlume(Number(process.argv[2] ?? 100_000)))
