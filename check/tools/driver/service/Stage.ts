/** What the runner needs of a stage that grades a service: a student's file with clients and servers. */
import type { Random } from "../../support/Random.ts"
import type { Calls } from "./Calls.ts"
import type { Fault } from "./Fault.ts"
import type { Timeline } from "./Timeline.ts"

/** Something that has not finished in a calm phase. Its numbers are positions in the timeline. */
export interface Stuck {
  /** The first event of the calm phase, and the last that a finding needs. */
  readonly from: number
  readonly last: number
  readonly consequence: string
  readonly fault: Fault
  /** The event that shows the fault. */
  readonly at?: number
}

/** The environment has failed, so the search says nothing about the student's file. */
export class Undecided extends Error {}

/** The environment of one run. A move that has lost its purpose does nothing, so any list of moves is a run. */
export interface World<Move> {
  readonly calls: Calls
  /** How often the run has met each of the stage's situations. */
  readonly met: Readonly<Record<string, number>>
  readonly stuck: Stuck | undefined
  /** Creates the student's clients and servers. */
  start(): void
  /** The runner plays each move before it asks for the next. `number` counts the runs from 0. */
  schedule(random: Random, number: number): Iterable<Move>
  play(move: Move): Promise<void> | void
  /** The positions of the events, up to `last`, that a finding shows. */
  shown(last: number, faultAt: number | undefined): ReadonlyArray<number>
}

export interface Run<Move> {
  readonly seed: number
  readonly moves: ReadonlyArray<Move>
  readonly timeline: Timeline
  readonly world: World<Move>
}

/** The words of a stage's report. */
export interface Wording {
  readonly file: string
  readonly chapter: string
  /** Headings of the chapter. The shared rules need these keys. */
  readonly sections:
    & Readonly<Record<"reads" | "leader" | "sessions" | "matching" | "snapshots" | "exercise", string>>
    & Readonly<Record<string, string>>
  /** What a search must meet, or else its pass would say nothing about the mistakes that show there. */
  readonly situations: Readonly<Record<string, string>>
  /** A further line for the findings that name a heading. */
  readonly advice?: Readonly<Record<string, string>>
}

export interface Stage<Move> extends Wording {
  /** Judges a function before the runs. Blames a wrong result in the timeline, and returns its consequence. */
  examine?(timeline: Timeline, random: Random): string | undefined
  begin(seed: number, timeline: Timeline): Promise<World<Move>> | World<Move>
  /** Variations that may give a shorter run. `best` returns the shortest moves so far. */
  simpler(best: () => ReadonlyArray<Move>): Iterable<ReadonlyArray<Move>>
  /** What a move adds to the size of a run, if not 1. */
  weightOf?(move: Move): number
  /** Moves a fault to its cause. `needsSnapshot` says that the same moves do not fail without compaction. */
  blame(fault: Fault, needsSnapshot: boolean, hasRestored: boolean): Fault
}
