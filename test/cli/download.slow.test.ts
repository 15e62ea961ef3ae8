// Goal: what can't be written ends at once, and leaves nothing that keeps the program from ending.
import * as Effect from "effect/Effect"
import { afterEach, expect, test, vi } from "vitest"
import { download } from "../../cli/admin/download.ts"

afterEach(() => void vi.useRealTimers())

test("a file in a folder that isn't there", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] })
  const failed = download({ host: "127.0.0.1", port: 0 }, "/backup", "/none/backup", () => {}).pipe(
    Effect.flip,
    Effect.runPromise
  )
  expect((await failed).message).toMatch(/^ENOENT: .*'\/none\/backup'$/)
  expect(vi.getTimerCount()).toBe(0)
})
