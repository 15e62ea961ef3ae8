/** Helpers that send a sequence of Redis commands to a new server, and check the replies. */
import { expect } from "vitest"
import { Terminal, testServer } from "./fakes.ts"

/** Typed one after the other, on one connection to a new server: the answers, line by line, as a terminal would show. */
export type Dialogue = ReadonlyArray<readonly [typed: string, answer: string]>

export const runDialogue = async (dialogue: Dialogue, server = testServer(), terminal = new Terminal(server)) => {
  for (const [typed, answer] of dialogue) {
    expect([typed, await terminal.hear(`${typed}\r\n`)]).toEqual([typed, `${answer.replaceAll(" | ", "\r\n")}\r\n`])
  }
}
