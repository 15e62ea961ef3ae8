/**
 * The liveness deadlines of a cluster. A missed deadline is a violation only if the machine met the servers' timing
 * needs for long enough without interruption. Otherwise the result is undecided.
 *
 * To judge the machine, a probe computes and writes to disk twice a second. The probe must take under 100 ms each time
 * for a whole minute.
 */
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import { pbkdf2 } from "node:crypto"
import { rm, writeFile } from "node:fs/promises"
import { promisify } from "node:util"

/** Milliseconds between two looks at the machine, and for what it has to do then: half the shortest election timeout. */
const interval = 500
const soon = 100
/** So often in a row it must be in time: for a minute, in which a cluster can elect leaders many times over. */
const inRow = 120
/** Milliseconds until a machine that never was is given up. */
const patience = 480_000
/** Of a hash: some milliseconds of computing. */
const rounds = 20_000

export class Deadlines {
  /** What came too late though the machine was in time, and what did where it wasn't; each in a line. */
  readonly missed: Array<string> = []
  readonly undecided: Array<string> = []
  readonly #keepsTime: Effect.Effect<boolean>

  /** `keepsTime`: whether the machine does, from the moment on at which that is asked. */
  constructor(keepsTime: Effect.Effect<boolean>) {
    this.#keepsTime = keepsTime
  }

  /** Waits for what must come within so many milliseconds; `undefined`: it was too late. `late` says so. */
  meets<A>(work: Effect.Effect<A>, within: number, late: string): Effect.Effect<A | undefined> {
    const over = Effect.map(
      Effect.all([this.#keepsTime, Effect.sleep(within)], { concurrency: "unbounded" }),
      ([keepsTime]) => {
        const line = `${late} within ${within / 1000} s`
        if (keepsTime) this.missed.push(line)
        else this.undecided.push(`${line}, but the machine was overloaded, so the cause is unknown`)
        return undefined
      }
    )
    return Effect.raceFirst(work, over)
  }
}

/** Whether all that is asked of a machine is done in time, often enough in a row. */
export const keepsTime = (asked: Effect.Effect<unknown>): Effect.Effect<boolean> => {
  const look = (inTime: number): Effect.Effect<boolean> =>
    inTime === inRow
      ? Effect.succeed(true)
      : Effect.flatMap(
        Effect.timed(Effect.andThen(Effect.sleep(interval), asked)),
        ([took]) => look(Duration.toMillis(took) < interval + soon ? inTime + 1 : 0)
      )
  return Effect.timeoutOrElse(look(0), { duration: patience, orElse: () => Effect.succeed(false) })
}

const hash = promisify(pbkdf2)

/** What servers need besides being woken up: to compute, and to save something on their disk. Where that fails, it is late. */
export const serversNeeds = (folder: string): Effect.Effect<void> => {
  const file = `${folder}/saved`
  return Effect.tryPromise(async () => {
    await hash("", "", rounds, 32, "sha256")
    await writeFile(file, "", { flush: true })
    await rm(file)
  }).pipe(Effect.catch(() => Effect.sleep(2 * soon)))
}
