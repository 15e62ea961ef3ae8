/** Requests that are derived from the examples in the command table. */
import { keysIn } from "../../../../src/shell/resp/Command.ts"
import type { Command } from "../../../../src/shell/resp/Command.ts"

/** The arguments of the command's example, in which `keyAt(n)` replaces the key number `n`, counted from 0. */
export const exampleParts = <Part>(command: Command, keyAt: (n: number) => Part): ReadonlyArray<Part | string> => {
  const positions = keysIn(Array.from({ length: 1 + command.example.length }, (_, at) => `${at}`), command).map(Number)
  return command.example.map((word, at) => positions.includes(at + 1) ? keyAt(positions.indexOf(at + 1)) : word)
}
