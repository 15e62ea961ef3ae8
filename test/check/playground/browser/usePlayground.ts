/** One Chromium for the tests of a `describe`. A test fails if the page makes a request or reports an error. */
import type { Page } from "playwright-core"
import { afterAll, afterEach, expect } from "vitest"
import { startPlayground } from "../../../support/Playground.ts"
import type { Playground, Visit } from "../../../support/Playground.ts"

export { chromium } from "../../../support/Playground.ts"

/** Call it in `describe.skipIf(chromium === undefined)`. The result opens the playground in a new tab. */
export const usePlayground = (): (visit?: Visit) => Promise<Page> => {
  let started: Promise<Playground> | undefined
  afterEach(async () => expect((await started)?.problems.splice(0) ?? []).toEqual([]))
  afterAll(async () => (await started)?.close())
  return async (visit) => (await (started ??= startPlayground())).open(visit)
}
