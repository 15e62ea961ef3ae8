// Goal: a download that cannot write its file fails at once, and leaves nothing that keeps the process alive.
import * as Effect from "effect/Effect"
import { afterEach, expect, test, vi } from "vitest"
import { download } from "../../cli/admin/download.ts"

afterEach(() => void vi.useRealTimers())

test("a download into a missing directory fails, and leaves no timer", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] })
  const failed = download({ host: "127.0.0.1", port: 0 }, "/backup", "/none/backup", () => {}).pipe(
    Effect.flip,
    Effect.runPromise
  )
  expect((await failed).message).toMatch(/^ENOENT: .*'\/none\/backup'$/)
  expect(vi.getTimerCount()).toBe(0)
})
