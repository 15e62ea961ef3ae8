// `import "lockstep/linearizability/vitest"`: a matcher for vitest.
//
//     expect(recorder.history()).toBeLinearizable(kv)
// The declaration file keeps this import. Without it, the types of vitest 3 and 4 lose the matcher.
import "vitest"
import { expect } from "vitest"
import type { History, Operation } from "../history/History.ts"
import { errorUnless } from "./assert.ts"
import type { JudgeOptions } from "./judge.ts"
import type { Model } from "../history/Model.ts"

declare module "vitest" {
  // The type parameters are left out, because they differ between vitest 3, 4 and 5.
  interface Assertion {
    /**
     * A `History`, or a list of operations, is linearizable for `model`. What is undecided within the budget fails, and with
     * `.not` as well; so does a history that any service would pass, such as one whose reads have all thrown.
     */
    toBeLinearizable: (model: Model, options?: JudgeOptions) => ReturnType<this["toBeNull"]>
  }
  interface AsymmetricMatchersContaining {
    toBeLinearizable: (model: Model, options?: JudgeOptions) => unknown
  }
}

expect.extend({
  toBeLinearizable(received: History | ReadonlyArray<Operation>, model: Model, options?: JudgeOptions) {
    const isNot = this.isNot === true
    const error = errorUnless(isNot ? "illegal" : "ok", received, model, options)
    return { pass: (error === undefined) !== isNot, message: () => error?.message ?? "" }
  }
})
