import { expect, onTestFinished, test, vi } from "vitest"
import { progressReporter } from "../../../cli/common/progressReporter.ts"

test("a log file gets one line of progress every 30 s", () => {
  onTestFinished(() => void vi.restoreAllMocks())
  const write = vi.fn()
  vi.spyOn(process, "stderr", "get").mockReturnValue({ isTTY: false, write } as never)
  const now = vi.spyOn(performance, "now").mockReturnValue(0)
  const report = progressReporter()
  for (const seconds of [1, 29, 30, 59, 61]) {
    now.mockReturnValue(seconds * 1000)
    report(`at ${seconds}`)
  }
  expect(write.mock.calls).toEqual([["at 30\n"], ["at 61\n"]])
})
