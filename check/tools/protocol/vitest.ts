// `import "lockstep/protocol/vitest"`: a matcher for vitest.
//
//     expect(await equal(spec, twin)).toHold()
// The declaration file keeps this import. Without it, the types of vitest 3 and 4 lose the matcher.
import "vitest"
import { expect } from "vitest"
import { textOf } from "./finding/index.ts"
import type { Finding } from "./finding/index.ts"

declare module "vitest" {
  // The type parameters are left out, because they differ between vitest 3, 4 and 5.
  interface Assertion {
    /** The finding's verdict is "holds"; with `.not`, it is "violated". An undecided finding fails both. */
    toHold: () => ReturnType<this["toBeNull"]>
  }
  interface AsymmetricMatchersContaining {
    toHold: () => unknown
  }
}

const isFinding = (value: unknown): value is Finding =>
  typeof value === "object" && value !== null && "verdict" in value && "title" in value && "counts" in value

expect.extend({
  toHold(received: unknown) {
    if (received instanceof Promise) throw new TypeError("toHold needs a finding, not a promise: await the check")
    if (!isFinding(received)) throw new TypeError("toHold needs the finding of equal, explore, cover, follow or tlc")
    const isNot = this.isNot === true
    const isExpected = received.verdict === (isNot ? "violated" : "holds")
    return { pass: isExpected !== isNot, message: () => textOf(received) }
  }
})
