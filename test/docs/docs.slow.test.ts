// Goal: the manual's examples work as shown. Method: type-check and run their examples (Page.ts).
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import { RespCluster } from "../src/client/RespCluster.ts"
import {
  blocksIn,
  blocksOf,
  commandLines,
  folder,
  pages,
  promised,
  root,
  runCommand,
  runModule,
  typeErrors
} from "./Page.ts"
import type { CommandLine, Ended } from "./Page.ts"

const modules = pages.flatMap(blocksOf).filter(({ language }) => language === "ts")
const commands = pages.flatMap(blocksOf).filter(({ info, language }) => language === "sh" && info === "")

const [wrong] = blocksIn(
  "docs/x.md",
  '# A page\n\n```ts\nimport { InitServer } from "lockstep/raft"\nconst n: string = InitServer\nconsole.log(1) // => 2\n```\n'
)

test("the examples of all pages are well typed; a wrong one among them is noticed, by its line on the page", async () => {
  expect(modules.length).toBeGreaterThan(0)
  expect(await typeErrors([...modules, wrong!])).toMatch(/^docs-x\.md\.4\.ts\(5,7\): error TS2322.*\n$/)
})

describe("an example prints what its page says", () => {
  // What clients ask on the pages, servers of this process answer.
  let cluster: RespCluster
  beforeAll(async () => {
    cluster = await RespCluster.start()
  })
  afterAll(() => cluster.stop())
  const withPorts = (text: string) =>
    cluster.servers.reduce((text, { port }, n) => text.replaceAll(`700${n + 1}`, `${port}`), text)

  test.for(modules.filter((block) => promised(block).length > 0))("$page, line $line", async (block) => {
    expect(await runModule(block, withPorts)).toEqual({
      status: 0,
      stdout: promised(block).map((line) => `${line}\n`).join(""),
      stderr: ""
    })
  })
})

describe("commands exit with the codes that their page states", () => {
  /** What several pages show runs once, unless it has files of its page's. */
  const known = new Map<string, Ended>()
  const ended = async (line: CommandLine, scratch: string): Promise<Ended> => {
    const found = known.get(line.command) ?? await runCommand(line, root, scratch)
    if (!line.command.includes("/tmp/")) known.set(line.command, found)
    return found
  }

  test.for(commands)("$page, line $line", async (block, { skip }) => {
    using scratch = folder()
    const lines = commandLines(block)
    expect(lines.length).toBeGreaterThan(0)
    for (const line of lines) {
      const { status, stderr } = await ended(line, scratch.path)
      // A tool is missing, such as Java.
      if (status === 4) skip(stderr.trim())
      expect({ command: line.command, status, ...(status === line.status ? {} : { stderr }) }).toEqual(line)
    }
  })
})

test("an example that prints other output than its page says is detected", async () => {
  expect(promised(wrong!)).toEqual(["2"])
  expect(await runModule(wrong!)).toEqual({ status: 0, stdout: "1\n", stderr: "" })
})

test("commands run as if lockstep were installed", async () => {
  const [block] = blocksIn(
    "docs/x.md",
    "```sh exits=0,2\nlockstep models --json | grep -c election\nlockstep explore nothing\n```\n"
  )
  const lines = commandLines(block!)
  expect(lines).toEqual([
    { command: "lockstep models --json | grep -c election", status: 0 },
    { command: "lockstep explore nothing", status: 2 }
  ])
  for (const line of lines) expect((await runCommand(line)).status).toBe(line.status)
})
