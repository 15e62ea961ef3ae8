/** The built playground in Chromium, for tests and benchmarks. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import type { Page } from "playwright-core"
import type { Opened } from "../../check/playground/Data.ts"
import { playgroundPage } from "../../check/playground/playgroundPage.ts"
import { waitLimitMs } from "../../check/tools/support/timeLimits.ts"
import { findChromium, goToDrawn, openChromium } from "./Chromium.ts"

export const chromium = findChromium()

export interface Visit extends Opened {
  /** The fragment of a link, with its `#`. */
  readonly hash?: string
  /** A page that a command has written, in place of the build. */
  readonly file?: string
  readonly colorScheme?: "light" | "dark"
  readonly viewport?: { readonly width: number; readonly height: number }
}

export interface Playground {
  /** Opens the playground in a new tab, and closes the previous tab. */
  readonly open: (visit?: Visit) => Promise<Page>
  /** The requests, console errors and uncaught errors so far. */
  readonly problems: Array<string>
  /** Ends the browser. Throws if there are problems. */
  readonly close: () => Promise<void>
}

export { playgroundData } from "../../check/playground/playgroundPage.ts"

/** Starts Chromium. All processes share one build of the page. */
export const startPlayground = async (): Promise<Playground> => {
  if (chromium === undefined) throw new Error("Chromium is not on the PATH")
  const browser = await openChromium(chromium, { viewport: { width: 1366, height: 768 } })
  // The timeout is for what hangs: a busy machine may take minutes.
  browser.context.setDefaultTimeout(waitLimitMs())
  const directory = mkdtempSync(join(tmpdir(), "lockstep-playground-"))
  const problems: Array<string> = []
  let page: Page | undefined

  const open = async ({ colorScheme = "light", file, hash = "", viewport, ...opened }: Visit = {}): Promise<Page> => {
    await page?.close()
    const path = file ?? join(directory, "playground.html")
    if (file === undefined) writeFileSync(path, await playgroundPage(opened))
    const url = pathToFileURL(path).href
    const tab = page = await browser.context.newPage()
    tab.on("request", (request) => {
      if (!request.url().startsWith(url) && !request.url().startsWith("blob:")) problems.push(request.url())
    })
    tab.on("console", (message) => {
      if (message.type() === "error") problems.push(message.text())
    })
    tab.on("pageerror", (error) => problems.push(error.stack ?? error.message))
    // A tab starts without the progress of earlier tabs, and keeps its own across a reload.
    // The mark is not in `sessionStorage`: Chromium may give a document an empty one if it is read this early.
    await tab.addInitScript(`if (window.name === "") localStorage.clear(); window.name = "visited"`)
    await tab.emulateMedia({ colorScheme })
    if (viewport !== undefined) await tab.setViewportSize(viewport)
    await new Promise((resolve, reject) => {
      tab.once("pageerror", reject)
      goToDrawn(tab, url + hash).then(resolve, reject)
    })
    return tab
  }

  const close = async (): Promise<void> => {
    await browser.close()
    rmSync(directory, { recursive: true, force: true })
    if (problems.length > 0) throw new Error(`the playground had problems:\n${problems.join("\n")}`)
  }
  return { open, problems, close }
}
