// Goal: the fast path of `serve` takes the same flags as the full command line. Method: compare it with the help.
import * as Option from "effect/Option"
import { expect, it } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { main } from "../support/Program.ts"
import { options, servingFlags } from "../../cli/serveFastPath.ts"

const none = { trace: Option.none(), peers: Option.none(), clients: Option.none(), http: Option.none() }
const words = (line: string) => line.split(" ").filter((word) => word !== "")

it("the fast path of serve parses valid flags", () => {
  const named = { cluster: "c.json", id: "s4", data: "d" }
  expect(servingFlags(words("--cluster c.json --id=s4 --data d"))).toEqual({ ...named, ...none, join: false })
  expect(servingFlags(words("--id s4 --data d --join --peers a:1 --clients a:2 --http a:3 --trace t --cluster c.json")))
    .toEqual({
      ...named,
      join: true,
      trace: Option.some("t"),
      peers: Option.some("a:1"),
      clients: Option.some("a:2"),
      http: Option.some("a:3")
    })
})

it("the fast path leaves --help and bad usage to the full command line", () => {
  const whole = "--cluster c --id s1 --data d"
  for (
    const line of [
      "",
      "--help",
      `${whole} --help`,
      "--cluster c --id s1",
      `${whole} more`,
      `${whole} --joins`,
      `${whole} --join=yes`,
      `${whole} --trace`,
      `${whole} --log-level all`
    ]
  ) {
    expect([line, servingFlags(words(line))]).toEqual([line, undefined])
  }
})

it("the fast path has the same flags as serve --help", () => {
  const help = spawnSync(process.execPath, [main(), "serve", "--help"], { encoding: "utf8" }).stdout
  const flags = help.slice(help.indexOf("\nFLAGS"), help.indexOf("\nGLOBAL FLAGS")).matchAll(/^ *--([\w-]+)/gm)
  expect(Array.from(flags, ([, name]) => name).sort()).toEqual(Object.keys(options).sort())
})
