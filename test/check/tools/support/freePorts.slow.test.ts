// Goal: no two test clusters get the same port, whenever their servers start.
// Method: request ports repeatedly before any server listens, here and in a process that tries the same ports.
import { expect, test } from "vitest"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"

test("each port is given once, to this process or another", async () => {
  const mine = [...await freePorts(3), ...await freePorts(3)]
  const asAnother = `Object.defineProperty(process, "pid", { value: ${process.pid} })
    const { freePorts } = await import("${new URL("../../../../check/tools/support/freePorts.ts", import.meta.url)}")
    console.log(JSON.stringify(await freePorts(3)))`
  const others = JSON.parse(
    execFileSync(process.execPath, ["--input-type=module", "--eval", asAnother], { encoding: "utf8" })
  ) as Array<number>
  expect(new Set([...mine, ...others]).size).toBe(9)
})
