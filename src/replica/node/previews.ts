/**
 * Migrates states for reads while the group is at an earlier version than this server's machine.
 *
 * A migration blocks the process, so each is followed by a rest of the same length, in which no read migrates. Reads
 * thus take at most half of the time. Those that wait share one migration, of the newest state that any of them has
 * found. They stay linearizable: that state was applied before they return, and contains the state that each has found.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type { Hosted } from "../machine/Hosted.ts"
import { codeOf, migrated } from "../machine/lineage.ts"
import { MigrationsBetween } from "../machine/Migrations.ts"
import type { AnyMachine } from "../machine/StateMachine.ts"
import type { Program } from "../machine/Versions.ts"
import type { StateAt } from "./reading.ts"

/** An applied state, and its data in the form of one version. `data` dies if `migrate` has thrown. */
export interface Preview extends StateAt<Hosted<unknown>> {
  readonly data: Exit.Exit<unknown>
}

/** Gives the state, or a later one, in the form of this version of the machine. */
export type Previewer = (found: StateAt<Hosted<unknown>>, version: number) => Effect.Effect<Preview>

interface Shared {
  newest: StateAt<Hosted<unknown>>
  /** The latest preview, by version. */
  readonly previews: Map<number, Preview>
}

export const previewer = (machine: AnyMachine): Previewer => {
  const code = codeOf(machine)
  /** The keys are weak, so the old states are freed once the group has moved. */
  const byProgram = new WeakMap<Program, Shared>()
  let restEndMs = -Infinity

  const migrate = (at: StateAt<Hosted<unknown>>, from: number, to: number): Preview => {
    try {
      return { ...at, data: Exit.succeed(migrated(machine, at.state.data, from, to, true)) }
    } catch (error) {
      return { ...at, data: Exit.die(error) }
    }
  }

  const share = (shared: Shared, found: StateAt<Hosted<unknown>>, from: number, to: number): Effect.Effect<Preview> =>
    Clock.clockWith((clock) => {
      const known = shared.previews.get(to)
      if (known !== undefined && known.index >= found.index) return Effect.succeed(known)
      if (known !== undefined && Object.is(known.state.data, found.state.data)) {
        return Effect.succeed({ ...found, data: known.data })
      }
      const nowMs = (): number => Number(clock.monotonicTimeNanosUnsafe()) / 1e6
      const startMs = nowMs()
      if (startMs < restEndMs) {
        return Effect.andThen(Effect.sleep(Math.ceil(restEndMs - startMs)), share(shared, found, from, to))
      }
      const preview = migrate(shared.newest, from, to)
      const endMs = nowMs()
      restEndMs = endMs + (endMs - startMs)
      shared.previews.set(to, preview)
      return Effect.succeed(preview)
    })

  return ({ index, state }, version) =>
    Effect.suspend(() => {
      const [found, { data, program }] = [{ index, state }, state]
      if (program === undefined || MigrationsBetween(code, program.version, version).length === 0) {
        return Effect.succeed({ index, state, data: Exit.succeed(data) })
      }
      const shared = byProgram.get(program) ?? { newest: found, previews: new Map() }
      byProgram.set(program, shared)
      if (index > shared.newest.index) shared.newest = found
      return share(shared, found, program.version, version)
    })
}
