// Goal: the parser knows whether a command's last byte has come in. Method: every prefix of some commands.
import { expect, test } from "vitest"
import { CommandParser, encodeCommand } from "../../../src/wire/Resp.ts"

test.each([
  [["GET", "k"]],
  [["MSET", "", "$3\r\nabc\r\n", "k".repeat(120), ""]],
  [["x".repeat(40), "1", "22"]]
])("%j is whole only with its last byte", (words) => {
  const command = encodeCommand(words)
  const bytes = command + command
  const wholeAt: Array<number> = []
  for (let length = 1; length <= bytes.length; length++) {
    const admits = (): boolean => {
      if (parser.isWhole) wholeAt.push(length)
      return false
    }
    const parser: CommandParser = new CommandParser({ arguments: 10, bytes: 1000, admits })
    parser.push(Buffer.from(bytes.slice(0, length), "latin1"))
    parser.next()
  }
  expect(wholeAt).toEqual(Array.from({ length: command.length + 1 }, (_, n) => command.length + n))
})
