/** For each level of the simulation, a task that throws. */
import type { Edit } from "../../../../check/zoo/mutants/Mutant.ts"

export interface DeadTaskMutant {
  readonly task: string
  readonly edits: ReadonlyArray<Edit>
}

const bug = `Effect.sync(() => { throw new TypeError("a bug") })`

export const deadTaskMutants: Readonly<Record<"runtime" | "shards" | "system", DeadTaskMutant>> = {
  runtime: {
    task: "extra",
    edits: [{
      file: "src/shell/replica/Group.ts",
      from: "this.#startedAt = time()",
      to: `this.#startedAt = time()\n    taskRunnerWith(context, "extra")(Effect.delay(${bug}, 100))`
    }]
  },
  shards: {
    task: "configuration polling",
    edits: [{
      file: "src/shell/shards/ConfigCache.ts",
      from: "Effect.repeat(poll,",
      to: `Effect.repeat(Effect.andThen(poll, ${bug}),`
    }]
  },
  system: {
    task: "key indexing",
    edits: [{
      file: "src/shell/watch/keepIndexes.ts",
      from: "Effect.forever(update,",
      to: `Effect.forever(Effect.andThen(update, ${bug}),`
    }]
  }
}
