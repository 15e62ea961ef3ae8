/** A method's mistake, and the section of the course that explains the rule. */

export interface Fault {
  /** Such as `Server.apply`. */
  readonly method: string
  /** Continues a sentence whose subject is the method. */
  readonly text: string
  /** A key of the stage's `sections`. */
  readonly section: string
  /** Marks the faults that the stage's `blame` examines further. */
  readonly symptom?: "executedTwice" | "noResult"
}

export type Breach = Omit<Fault, "method">

/** A method's name without its class. */
export const nameOf = (method: string): string => method.split(".").at(-1)!
