// Goal: the commands for a user's own protocol give the right verdict, output and exit code, whatever the user's code
// does. Method: run the bundled command line in a directory that has no installed package.
import { spawn } from "node:child_process"
import { once } from "node:events"
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { describe, expect, it } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { main } from "../support/Program.ts"
import { hasJava } from "../support/hasJava.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const directory = temporaryDirectory()

const twinWith = (fields: string, before = ""): string =>
  `${before}\nexport default { init: [{ n: 0 }], actions: { Add: (s) => s.n < 3 && { n: s.n + 1 } }, ${fields} }`

const files = {
  "lib/Limit.tla": "---- MODULE Limit ----\nLimit == 3\n====",
  "Counter.tla": [
    "---- MODULE Counter ----",
    "EXTENDS Naturals, Limit",
    "VARIABLE n",
    "Init == n = 0",
    "Add == n < Limit /\\ n' = n + 1",
    "Next == Add",
    "Small == n < 2",
    "===="
  ].join("\n"),
  "Folding.tla": "---- MODULE Folding ----\nEXTENDS Counter, SequencesExt\n====",
  "Counter.cfg": "INIT Init NEXT Next CHECK_DEADLOCK FALSE",
  "small.cfg": "INIT Init NEXT Next INVARIANT Small",
  "holds.mjs": twinWith("always: { Small: (s) => s.n <= 3 }"),
  // With a second copy of the library, `has` would miss the record.
  "seen.ts": `
    import { each, same } from "lockstep/protocol"
    console.log("noise")
    setInterval(() => {}, 1000)
    export default {
      init: [{ seen: new Set<object>() }],
      actions: { See: each([1], (s, id: number) => ({ seen: new Set([...s.seen, { id }]) })) },
      always: { Unseen: (s) => !s.seen.has(same({ id: 1 })) }
    }`,
  "endless.mjs": "export default { init: [{ n: 0 }], actions: { Add: (s) => ({ n: s.n + 1 }) } }",
  "loops.mjs": twinWith(`always: { Never: () => { console.log("looping"); for (;;); } }`),
  "hoards.mjs": twinWith("always: { Never: () => { for (const all = [];;) all.push(new Array(1e5).fill(0)) } }"),
  "churns.mjs": twinWith(
    "always: { Any: () => true }",
    "for (let k = 0; k < 40; k++) Array.from({ length: 100_000 }, (_, id) => ({ id, next: [id] }))"
  ),
  "wide.mjs": `export default {
    init: [{ n: 0, text: "" }],
    actions: { Add: (s) => ({ n: s.n + 1, text: Buffer.alloc(4000, s.n + ",").toString() }) }
  }`,
  "exits.mjs": twinWith("always: { Never: () => process.exit(0) }"),
  "syntax.ts": "const a = 1\nconst b: = 2",
  "syntax.mjs": "const a = 1\nconst = 2",
  "throws.mjs": "\n\nthrow new Error('first\\nsecond')",
  "named.mjs": "export const twin = {}",
  "function.mjs": "export default () => {}",
  "misspelt.mjs": twinWith("allways: {}"),
  "common/package.json": `{ "type": "commonjs" }`,
  "common/twin.ts": twinWith(""),
  "mapped.mjs": `
    export const toSpec = (s) => ({ n: s.count })
    export default { init: [{ count: 0 }], actions: { Add: (s) => s.count < 3 && { count: s.count + 1 } } }`,
  "driver.mjs": "export default { start: () => ({ n: 0 }), actions: { Add: (it) => it.n += 2 }, observe: (it) => it }",
  "log.ndjson": "{}"
}
for (const [name, text] of Object.entries(files)) {
  mkdirSync(dirname(join(directory, name)), { recursive: true })
  writeFileSync(join(directory, name), text)
}
symlinkSync("log.ndjson", join(directory, "link.json"))

const lockstep = (line: string, options = {}) =>
  spawnSync(process.execPath, [main(), ...line.split(" ")], { cwd: directory, encoding: "utf8", ...options })
const read = (name: string): string => readFileSync(join(directory, name), "utf8")

describe("explore", () => {
  it("exits with 0 if the protocol holds", () => {
    expect(lockstep("explore holds.mjs")).toMatchObject({
      status: 0,
      stderr: "",
      stdout: expect.stringMatching(/^holds: .*4 states/)
    })
  })

  it("reports a state without steps with --deadlock", () => {
    expect(lockstep("explore holds.mjs --deadlock")).toMatchObject({
      status: 1,
      stdout: expect.stringContaining("n: 2 -> 3")
    })
  })

  it("shares its library with the twin, keeps the twin's output off stdout, and writes every format", () => {
    const { status, stderr, stdout } = lockstep("explore seen.ts --json --html seen.html --itf seen.json")
    expect({ status, stderr }).toEqual({ status: 1, stderr: "noise\n" })
    expect(JSON.parse(stdout)).toMatchObject({
      property: "Unseen",
      behaviour: [{ action: "Init" }, { action: "See", args: [1], state: { seen: { "#set": [{ id: 1 }] } } }]
    })
    expect(read("seen.html")).toContain("<mark>Set{{id: 1}}</mark>")
    expect(JSON.parse(read("seen.json")).states).toHaveLength(2)
  })

  it.for([
    ["endless.mjs --max-states 100", "maxStates"],
    ["loops.mjs --timeout 0.1", "timeoutMs"],
    ["hoards.mjs --memory 300", "memoryMb"],
    ["holds.mjs --max-depth 2 --fingerprints", "maxDepth"],
    ["holds.mjs --walks 2 --seed 7", null]
  ])("%s is undecided", ([line, limit]) => {
    const { status, stdout } = lockstep(`explore ${line} --json`)
    expect({ status, ...JSON.parse(stdout) }).toMatchObject({ status: 3, verdict: "undecided", limit })
  })

  it("reports the method of a search whose thread was ended at the memory limit", () => {
    expect(JSON.parse(lockstep("explore hoards.mjs --memory 300 --walks 3 --json").stdout))
      .toMatchObject({ limit: "memoryMb", method: { kind: "walks", maxDepth: 100, seed: 1 } })
  })

  it("does not count garbage against --memory", () => {
    expect(lockstep("explore churns.mjs --memory 270").stdout).toMatch(/^holds/)
  })

  it("says that a --memory is too small for any search", () => {
    expect(lockstep("explore holds.mjs --memory 50").stdout).toMatch(/\nthe command needs about 200 MiB.*\n$/)
  })

  it("keeps the whole process within --memory, and suggests flags with which to continue", () => {
    const report = "process.on('exit',()=>console.error('peak',process.resourceUsage().maxRSS))"
    const env = { ...process.env, NODE_OPTIONS: `--import "data:text/javascript,${report}"` }
    const { status, stderr, stdout } = lockstep("explore wide.mjs --memory 300", { env })
    expect([status, stdout]).toEqual([
      3,
      expect.stringMatching(/memory limit of 300 MiB.*to go on, use --fingerprints/s)
    ])
    expect(Number(/peak (\d+)\s*$/.exec(stderr)![1]) / 1024).toBeLessThan(330)
  })

  it("prints an undecided result on Ctrl-C while the twin loops forever", async () => {
    const child = spawn(process.execPath, [main(), "explore", "loops.mjs", "--json"], { cwd: directory })
    const closed = once(child, "close")
    child.stderr.once("data", () => child.kill("SIGINT"))
    const stdout = (await child.stdout.toArray()).join("")
    expect([(await closed)[0], JSON.parse(stdout).limit]).toEqual([130, "signal"])
  })
})

it.for(
  [
    ["explore absent.ts", /^absent.ts: no such file/],
    ["explore syntax.ts", /^syntax.ts:2: cannot be loaded: SyntaxError/],
    ["explore syntax.mjs", /^syntax.mjs:2: cannot be loaded: SyntaxError/],
    ["explore throws.mjs", /^throws.mjs:3: cannot be loaded: Error: first/],
    ["explore named.mjs", /^named.mjs: no default export/],
    ["explore function.mjs", /^function.mjs: the default export is not a twin/],
    ["explore misspelt.mjs", /^misspelt.mjs: .*allways/],
    ["explore common/twin.ts", /set "type": "module"/],
    ["explore exits.mjs", /^exits.mjs: .* process.exit/],
    ["explore Counter.tla", /lockstep tlc checks a TLA\+ module/],
    ["explore holds.mjs --workers 0", /^--workers 0: expected at least 1/],
    ["explore holds.mjs --workers 17", /^--workers 17: expected at most 16/],
    ["explore holds.mjs --timeout 0", /^--timeout 0: expected more than 0/],
    ["explore holds.mjs --html a.out --itf ./a.out", /name the same file/],
    ["explore holds.mjs --html absent/page.html", /there is no directory absent/],
    ["explore election --max-states 5", /^--max-states applies only to a .ts or .js file/],
    ["equal election --no-properties", /^--no-properties applies only to a .tla file/],
    ["equal Counter.tla", /^expected two files/],
    ["equal holds.mjs Counter.tla", /^holds.mjs: expected a TLA\+ module/],
    ["tlc Counter.tla --servers 3", /^--servers applies only to a model/],
    ["tlc Counter.tla --max-depth 3", /^--max-depth applies only to --walks/],
    ["tlc election --walks 3", /^--walks applies only to a .tla file/],
    ["tlc Counter.tla --html lib/Limit.tla", /is not a page of Lockstep/],
    ["follow Counter.tla link.json --itf log.ndjson", /must not replace an input/],
    ["twin Counter.tla seen.ts", /^seen.ts exists/]
  ] as const
)("%s is refused in one line", ([line, message]) => {
  const { status, stderr, stdout } = lockstep(line)
  expect({ status, stdout, lines: stderr.trim().split("\n") }).toEqual({
    status: 2,
    stdout: "",
    lines: [expect.stringMatching(message)]
  })
})

it("exits with 4 without Java", () => {
  const { status, stderr } = lockstep("equal Counter.tla holds.mjs --library lib", { env: { PATH: directory } })
  expect({ status, stderr }).toEqual({ status: 4, stderr: expect.stringMatching(/^[^\n]*java[^\n]*\n$/i) })
})

describe.skipIf(!hasJava)("with a module (needs Java)", () => {
  const findingOf = (line: string, options = {}) => {
    const { status, stderr, stdout } = lockstep(`${line} --library lib --json`, options)
    expect(stdout, stderr).not.toBe("")
    return { status, ...JSON.parse(stdout) }
  }

  it("equal takes toSpec from the file, and skips the invariants with --no-properties", () => {
    expect(findingOf("equal Counter.tla mapped.mjs --config small.cfg --no-properties"))
      .toMatchObject({ status: 0, counts: { states: 4 } })
  })

  it("tlc checks the configuration of --config", () => {
    expect(findingOf("tlc Counter.tla --config small.cfg")).toMatchObject({ status: 1, property: "Small" })
  })

  it.for(["tlc", "twin"])("%s gives the commands for a missing community module, each on its own line", (command) => {
    expect(lockstep(`${command} Folding.tla --config small.cfg --library lib`)).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(/^Folding.tla:2: SequencesExt .*:\n(  curl .*\.jar\n){2}  export .*\.jar\n$/)
    })
  })

  it("cover finds the driver's bug", () => {
    expect(findingOf("cover Counter.tla driver.mjs")).toMatchObject({ status: 1, verdict: "violated" })
  })

  it("follow reads stdin, and allows the steps of --unlogged", () => {
    const input = `{"action":"Add","state":{"n":3},"time":5}\n`
    expect(findingOf("follow Counter.tla - --unlogged Add --ignore time", { input })).toMatchObject({
      status: 0,
      counts: { lines: 1 }
    })
  })

  it("twin writes the skeleton beside the module", () => {
    expect(findingOf("twin Counter.tla")).toMatchObject({ status: 0, module: "Counter.tla", file: "Counter.ts" })
    expect(read("Counter.ts")).toContain("export default")
  })

  it("twin suggests a command with the same flags, quoted for a shell", () => {
    expect(lockstep("twin Counter.tla it's.ts --config small.cfg --library lib").stdout)
      .toContain("lockstep equal Counter.tla 'it'\\''s.ts' --config small.cfg --library lib\n")
  })
})
