// Goal: the package works with the application's own Effect and zod. Method: one project with the packed tarball
// moves from the oldest supported Effect to the newest in the registry, and keeps its data.
import { cpSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, expect, test } from "vitest"
import packageJson from "../../package.json" with { type: "json" }
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { clone, folder, output, project } from "./Project.ts"

const here = folder()
afterAll(() => rmSync(here, { recursive: true }))

test("an application compiles and runs with the oldest and the newest Effect", async () => {
  const checkout = clone(join(here, "clone"))
  output(checkout, "npm", "pack", "--pack-destination", here)
  const range = packageJson.peerDependencies.effect
  const oldest = range.slice(1)
  // npm prints a single version without a list.
  const published = [JSON.parse(output(here, "npm", "view", `effect@${range}`, "version", "--json"))].flat()
  const newest = published.toSorted(new Intl.Collator("en", { numeric: true }).compare).at(-1)
  const tools = (["typescript", "@types/node"] as const).map((name) => `${name}@${packageJson.devDependencies[name]}`)
  const tarball = join(here, `lockstep-${packageJson.version}.tgz`)
  const user = project(join(here, "user"), tarball, `effect@${oldest}`, "zod@4", ...tools)
  cpSync(join(import.meta.dirname, "application"), user, { recursive: true })
  const [peers, clients, http] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const cluster = { cluster: "local", servers: { s1: { peers, clients, http } }, maxRaftStateBytes: 1000 }
  writeFileSync(join(user, "cluster.json"), JSON.stringify(cluster))

  for (const [version, files] of [[oldest, "50\n"], [newest, "100\n"]]) {
    output(user, "npm", "install", "--no-audit", "--no-fund", "--save-exact", `effect@${version}`)
    expect(JSON.parse(output(user, "npm", "query", "#effect"))).toMatchObject([{ version }])
    const options = ["--ignoreConfig", "--noEmit", "--strict", "--module", "nodenext", "--types", "node"]
    output(user, "node_modules/.bin/tsc", ...options, "types.ts", "upgrades.ts", "main.ts")
    expect(output(user, process.execPath, "main.ts")).toBe(files)
  }

  // The library's own tests use many more kinds of Schema than the application.
  rmSync(join(checkout, "node_modules/effect"), { recursive: true })
  cpSync(join(user, "node_modules/effect"), join(checkout, "node_modules/effect"), { recursive: true })
  const vitest = ["node_modules/vitest/vitest.mjs", "run", "--project", "quick", "test/src/replica"]
  output(checkout, process.execPath, ...vitest)
})
