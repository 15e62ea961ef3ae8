// `usePlayground` fails a test whose page makes a request or reports an error.
import { describe, expect, it } from "vitest"
import { startPlayground } from "../../../support/Playground.ts"
import { chromium, usePlayground } from "./usePlayground.ts"

describe.skipIf(chromium === undefined)("The playground in Chromium", () => {
  const open = usePlayground()

  it("shows markup in a scenario as text", async () => {
    const markup = `</script><!--<script><b id="added">$&$'</b><script>document.title="ran"</script>`
    const page = await open({ scenario: `# ${markup}\nservers 3\nelect s1 by s2\npropose s1 <i/id="added">\n` })
    expect(await page.locator("#app").textContent()).toContain(markup)
    await page.keyboard.press("End")
    await page.getByText(`<i/id="added">`).first().waitFor({ state: "attached" })
    expect(await page.locator("#added").count()).toBe(0)
    expect(await page.title()).toBe("Lockstep Playground")
  })

  it("makes no request, and its policy refuses added scripts and images", async () => {
    const playground = await startPlayground()
    try {
      const page = await playground.open()
      expect(playground.problems).toEqual([])
      const refused = await page.evaluate(`new Promise((done) => {
        const refused = []
        addEventListener("securitypolicyviolation", ({ effectiveDirective }) => {
          if (refused.push(effectiveDirective) === 2) done(refused.sort())
        })
        document.body.append(Object.assign(document.createElement("script"), { text: "document.title = 'ran'" }))
        new Image().src = "missing.png"
      })`)
      expect(refused).toEqual(["img-src", "script-src-elem"])
      expect(await page.title()).toBe("Lockstep Playground")
    } finally {
      await expect(playground.close()).rejects.toThrow(/Content Security Policy/)
    }
  })
})
