import { deflateSync } from "node:zlib"
import { describe, expect, it } from "vitest"
import { fragmentOf, maxLinkBytes, maxLinkLines, readFragment } from "../../../check/playground/page/frame/link.ts"

const holding = (text: string): string => `#run=${deflateSync(text).toString("base64url")}`

describe("a link", () => {
  it.each([
    { text: "servers 3\npropose s1 größe\n" },
    { text: "mutant C01\nservers 5\n", step: 0, lesson: "06a-figure-8" },
    { text: Array.from({ length: maxLinkLines }, (_, n) => `propose s1 ${n * 7919}`).join("\n"), step: 17 }
  ])("decodes to the run that was encoded (%#)", async (linked) => {
    expect(await readFragment(await fragmentOf(linked))).toEqual(linked)
  })

  it.each([
    ["#chapter-2", `link: expected "run=" after "#", or the name of a lesson`],
    ["#run=", "is incomplete or corrupt"],
    ["#run=%%%", "is incomplete or corrupt"],
    ["#run=c2VydmVycw", "is incomplete or corrupt"],
    [`${holding("servers 3")}&step=-1`, `link: expected a number after "step="`]
  ])("%s is refused", async (fragment, reason) => {
    await expect(readFragment(fragment)).rejects.toThrow(reason)
  })

  it("is refused wherever it was cut off", async () => {
    const whole = await fragmentOf({ text: "servers 3\ntimeout s1\ncrash s2\n" })
    for (let length = "#run=".length; length < whole.length; length++) {
      await expect(readFragment(whole.slice(0, length))).rejects.toThrow("is incomplete or corrupt")
    }
  })

  it("is decompressed only up to the size limit", async () => {
    expect((await readFragment(holding("x".repeat(maxLinkBytes)))).text).toHaveLength(maxLinkBytes)
    for (const size of [maxLinkBytes + 1, 20_000_000]) {
      await expect(readFragment(holding("x".repeat(size)))).rejects.toThrow("inflates to more than 256 KiB")
    }
  })

  it("is not made for a run that it could not reopen", async () => {
    for (const text of ["x".repeat(maxLinkBytes + 1), "timeout s1\n".repeat(maxLinkLines + 1)]) {
      await expect(fragmentOf({ text })).rejects.toThrow("too long for a link")
      await expect(readFragment(holding(text))).rejects.toThrow(/^link:/)
    }
  })
})
