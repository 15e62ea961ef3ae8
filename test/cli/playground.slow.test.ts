import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import type { Opened } from "../../check/playground/Data.ts"
import { lessonIds } from "../../check/playground/lessonIds.ts"
import { lessonName } from "../../check/playground/lessonNames.ts"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const directory = temporaryDirectory()

const file = (name: string, text: string): string => {
  writeFileSync(join(directory, name), text, { mode: 0o755 })
  return join(directory, name)
}

const lockstep = (args: ReadonlyArray<string>, BROWSER = "") => {
  const env = { ...process.env, BROWSER, DISPLAY: "", WAYLAND_DISPLAY: "", TMPDIR: directory }
  return spawnSync(process.execPath, [main(), ...args], { cwd: directory, encoding: "utf8", env })
}

const openedIn = (name: string): Opened =>
  JSON.parse(/<script id="opened"[^>]*>(.*?)<\/script>/s.exec(readFileSync(join(directory, name), "utf8"))?.[1] ?? "")

describe("lockstep playground", () => {
  it("starts the browser on a file", () => {
    const browser = file("browser.sh", `#!/bin/sh\nprintf %s "$1" > url.txt\n`)
    const { status, stdout } = lockstep(["playground", "--json"], browser)
    const { file: page, opened } = JSON.parse(stdout)
    expect({ status, opened }).toEqual({ status: 0, opened: true })
    expect(fileURLToPath(readFileSync(join(directory, "url.txt"), "utf8"))).toBe(page)
  })

  it.runIf(process.platform === "linux").each([
    ["a display", ""],
    ["a browser", join(directory, "missing")]
  ])("prints the file's path without %s", (_, browser) => {
    const { status, stdout } = lockstep(["playground"], browser)
    expect(status).toBe(0)
    const path = /^Open this file in a browser: (.+)\n$/.exec(stdout)?.[1] ?? ""
    expect(readFileSync(path, "utf8")).toContain("<title>Lockstep Playground</title>")
    expect(readFileSync(path, "utf8")).toContain('<script id="manual"')
    expect(existsSync(join(dirname(path), "learn/1-elections.html"))).toBe(true)
  })

  it("writes a site that keeps other files, and starts no browser", () => {
    const browser = file("unused.sh", "#!/bin/sh\n: > started\n")
    const { status, stdout } = lockstep(["playground", "--site", "class/raft", "--json"], browser)
    expect(status).toBe(0)
    expect(readFileSync(JSON.parse(stdout).file, "utf8")).toContain('href="learn/raft-from-the-start.html"')
    expect(existsSync(join(directory, "started"))).toBe(false)
    file("class/raft/CNAME", "raft.example")
    expect(lockstep(["playground", "--site", "class/raft"]).status).toBe(0)
    expect(readFileSync(join(directory, "class/raft/CNAME"), "utf8")).toBe("raft.example")
  })

  it("lists the name of each lesson in its help", () => {
    const words = lockstep(["playground", "--help"]).stdout.split("The names for --lesson")[1]?.split(/[\s,]+/)
    expect(words).toEqual(expect.arrayContaining(["snapshots", ...lessonIds().map(lessonName)]))
  })

  it("writes a scenario into the file of --html, and starts no browser", () => {
    const scenario = "# $& </script>\nservers 3\ntimeout s2\n"
    const browser = file("unused.sh", "#!/bin/sh\n: > started\n")
    expect(lockstep(["playground", file("own.txt", scenario), "--html", "own.html"], browser).status).toBe(0)
    expect(openedIn("own.html")).toEqual({ scenario })
    expect(existsSync(join(directory, "started"))).toBe(false)
  })

  it("opens a lesson by its name", () => {
    expect(lockstep(["playground", "--lesson", "snapshots", "--html", "lesson.html"]).status).toBe(0)
    expect(openedIn("lesson.html")).toEqual({ lesson: "07a-snapshots" })
  })

  it.each([
    ["an unknown lesson", ["--lesson", "snap"], /^--lesson: "snap" is not one of .* snapshots, .*\n$/],
    ["a lesson with a scenario", ["own.txt", "--lesson", "snapshots"], /^.*not both\n$/],
    ["a site with a lesson", ["--site", "site", "--lesson", "snapshots"], /^--site takes no .*\n$/],
    ["a site without a name", ["--site", ""], /^.*--site.*\n$/],
    ["a site in place of a file", ["--site", file("plain", "")], /^.*plain: cannot be written: .*\n$/],
    ["a site over a user's page", ["--site", dirname(file("index.html", "mine"))], /^.* its file index\.html .*\n$/],
    ["a missing scenario", ["missing.txt"], /^missing\.txt: cannot be read: .*\n$/],
    ["an unknown command", [file("bad.txt", "servers 3\n\nexplode s1\n")], /^.*bad\.txt:3: .*explode.*\n$/],
    ["a file that cannot be written", ["--html", "missing/page.html"], /^missing\/page\.html: cannot be written: .*\n$/]
  ])("refuses %s in one line", (_, args, line) =>
    expect(lockstep(["playground", ...args]))
      .toMatchObject({ status: 2, stdout: "", stderr: expect.stringMatching(line) }))
})

describe("--html opens the playground", () => {
  it("on a scenario", () => {
    const scenario = "servers 3\n----\n"
    expect(lockstep(["scenario", file("empty.txt", scenario), "--html", "scenario.html"]).status).toBe(0)
    expect(openedIn("scenario.html").scenario).toBe(scenario)
  })

  it.each(["one-server", "shards-move"])("on the model %s, as a scenario that runs", (model) => {
    expect(lockstep(["explore", model, "--html", "model.html"]).status).toBe(0)
    const { scenario = "" } = openedIn("model.html")
    expect(scenario).toContain(model)
    expect(lockstep(["scenario", "--rewrite", file("model.txt", scenario)]).status).toBe(0)
  })

  it("on the counterexample of a lease that is too long", () => {
    expect(lockstep(["explore", "lease", "--lease", "2", "--html", "lease.html"]).status).toBe(1)
    const { scenario = "" } = openedIn("lease.html")
    const property = /violates (\w+)/.exec(scenario)?.[1] ?? "none"
    const replayed = lockstep(["scenario", "--rewrite", file("lease.txt", scenario)])
    expect(replayed).toMatchObject({ status: 1, stdout: expect.stringContaining(property) })
  })
})
