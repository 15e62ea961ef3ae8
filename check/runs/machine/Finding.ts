/** What the checks throw. */
import { reasonOf } from "../../../src/replica/machine/reasons.ts"

/** A property that does not hold. It ends its run. */
export class Finding extends Error {
  readonly property: string

  constructor(property: string, message: string, cause?: unknown) {
    super(message, cause === undefined ? {} : { cause })
    this.property = property
  }
}

/** Turns a throw of `work` into a finding whose message begins with `what`. */
export const orFinding = <A>(property: string, what: string, work: () => A): A => {
  try {
    return work()
  } catch (error) {
    throw new Finding(property, `${what}: ${reasonOf(error)}`)
  }
}
