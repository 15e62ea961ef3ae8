// Goal: the faults of the PlusCal translator change no verdict, whatever translation a module's file has.
// Method: small algorithms whose truth is known, without a translation and with one from the unpatched translator.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { readFileSync } from "node:fs"
import { describe, expect, test } from "vitest"
import { execFileSync } from "../../../../../check/tools/support/childProcess.ts"
import { freePorts } from "../../../../../check/tools/support/freePorts.ts"
import { joinServer } from "../../../../../check/tools/tlc/distributed/Join.ts"
import { quickly } from "../../../../../check/tools/tlc/javaOptions.ts"
import { tla, tlc } from "../../../../../entries/protocol.ts"
import { hasJava } from "../../../../support/hasJava.ts"
import { currentJar, pinnedJar } from "../../protocol/spec/jars.ts"
import { moduleWriter } from "../../protocol/spec/modules.ts"

const { write } = moduleWriter()
const r = String.raw
const safe = "SPECIFICATION Spec INVARIANT Inv"
const live = "SPECIFICATION Spec PROPERTY Prop"

write("Limits", "\nsize == <<7, 8>>")

/** The body begins in line 3. Its text says which configuration it needs. */
const moduleOf = (body: string): string =>
  write("M", `\nEXTENDS Naturals, Sequences, TLC\n${body}`, body.includes("Prop ==") ? live : safe)

const quorum = (value: string): string => r`(* --algorithm M {
variables a = TRUE, b = FALSE, both = TRUE, hasLooked = FALSE;
{ Look: either { both := ${value}; hasLooked := TRUE } or skip;
  Rest: a := TRUE } } *)
Inv == ~hasLooked`

const nextLine = "\n                           "

const ready = (before: string, after: string): string => r`(* --algorithm M {
variables isPaid \in BOOLEAN, isPacked = TRUE; ${before}
                                              /\ isPaid${after} } *)
Inv == isPaid`

const walk = (statements: string, main = "{ Start: call Walk(1) }", depth = "depth = 0"): string => r`(* --algorithm M {
variables last = 0;
procedure Flush(level = 0) { F: return }
procedure Walk(${depth}) variable seen = 0; {
  W1: if (depth = 1) { call Walk(2) } else { ${statements} };
  W2: last := depth; return }
${main} } *)
Inv == last # 1`

/** Flush reads the parameter of its caller. */
const peeks = (body: string): string => body.replace("F: return", "F: last := depth; return")

const saves = (statement: string, process = 'fair process (Editor = "editor")'): string => r`(* --algorithm M {
variables saved = FALSE;
macro save() { call Write() }
macro maybe() { with (k \in {1}) { if (k = 1) { either save() or save() } } }
procedure Write() { W: saved := TRUE; return }
procedure Close() { C: save(); D: return }
${process} { E: ${statement} } } *)
Prop == <>saved`

const shares = (declarations: string, set = "1..2"): string => r`L == INSTANCE Limits
(* --algorithm M { variable most = 4; process (Node \in ${set}) variables
${declarations}; { Idle: skip } } *)
Inv == \A node \in ProcSet : used[node] # 2`

const retries = (label: string): string => r`(* --algorithm M {
variables sent = 0;
procedure Wait() { Sleep: return }
process (Client = 1) { Begin: call Wait(); goto ${label}; Send: sent := sent + 1 }
process (Relay = 2) { Send: while (TRUE) { skip } } } *)
Inv == sent = 0`

const sizes = (globals: string, processes: string): string => r`L == INSTANCE Limits
(* --algorithm M { variables got = <<>>${globals}; ${processes} } *)
Inv == got = <<>> \/ ToString(got) # "<<<<7, 8>>>>"`

const spares = (set: string, boss = "isUp := TRUE"): string => r`(* --algorithm M {
variables isUp = FALSE;
procedure Load() { L: return }
process (Boss = 0) { Boot: ${boss} }
process (Spare \in ${set}) { Spin: while (TRUE) { await FALSE } } } *)
Terminating == FALSE
Inv == ~Terminating`

type Case = readonly [name: string, body: string, verdict: string]

/** One module for each fault that is patched. */
const faults: ReadonlyArray<Case> = [
  ["1555: a conjunction that goes on in the next line", quorum(r`a${nextLine}/\ b`), "violated"],
  ["1562: a call before a return, in a recursion", walk("call Flush(0); return"), "violated"],
  ["584: a fair process calls through a macro", saves("save()"), "holds"],
  ["1524: a call and a goto to a shared label", retries("Send"), "violated"],
  [
    "1542: a process's variable has the name of an instance's operator",
    sizes("", r`process (P \in {1}) variables size = 0; { A: got := <<L!size>> }`),
    "violated"
  ],
  ["1560: an empty set of endless processes", spares("1..0"), "holds"]
]

const variants: ReadonlyArray<Case> = [
  ["1555: an operator in the third line", quorum(r`(a \/${nextLine}b)${nextLine}\land b`), "violated"],
  ["1555: a global variable", ready("isReady = isPacked", "; { Ship: skip }"), "violated"],
  ["1555: a single process's variable", ready("process (P = 1) variable v = isPacked", "; { S: skip }"), "violated"],
  [
    "1555: a procedure's default and argument",
    ready("procedure P(v = isPacked", r`) { A: return } { S: call P(TRUE${nextLine}/\ isPaid) }`),
    "violated"
  ],
  [
    "1555: a single process's variable in one line",
    r`(* --algorithm M { variable b \in BOOLEAN; process (P = 1) variable v = b /\ "a" = "b"; { S: skip } } *)
Inv == b`,
    "violated"
  ],
  [
    "1555: a multiple assignment in a macro, in the P-syntax",
    r`(* --algorithm M variables b = FALSE, both = TRUE, n = 0;
macro look(v) begin n := 1 || v := TRUE
                                   /\ b end macro;
begin Look: either look(both) or skip end either end algorithm *)
Inv == n = 0`,
    "violated"
  ],
  [
    "1562: a set of processes, and a parameter without a default",
    walk(
      r`with (k \in {depth}) { call Flush(k); return }`,
      r`process (P \in 1..2) { Start: call Walk(1) }`,
      "depth"
    ),
    "violated"
  ],
  [
    "1562: the argument is the caller's parameter",
    walk("call Flush(depth); return").replace(/Inv ==.*/, r`Inv == last # 2 /\ (pc = "F" => level = 2)`),
    "holds"
  ],
  ["584: nested macros", saves("maybe()", r`fair+ process (Editor \in 1..2)`), "holds"],
  ["584: a procedure calls through a macro", saves("call Close()"), "holds"],
  [
    "1524: a call and a goto to Done in an endless loop",
    '(* --algorithm M { procedure P() { A: return } { B: while (TRUE) { call P(); goto Done } } } *)\nInv == pc # ""',
    "holds"
  ],
  [
    "1542: the same name as an index, after an assignment",
    sizes("", r`process (P \in {1}) variable size = 0; { A: size := 1; got := [<<0>> EXCEPT ![size] = L!size] }`),
    "violated"
  ],
  [
    "1542: a variable that is renamed",
    sizes(
      "",
      "process (P = 1) variable size = 0; { A: got := <<L!size>> } process (Q = 2) variable size = 0; { B: skip }"
    ),
    "violated"
  ],
  ["1560: the other process ends with a call", spares("{}", "call Load()"), "holds"]
]

const guards: ReadonlyArray<Case> = [
  ["a conjunction in one line", quorum(r`a /\ b`), "violated"],
  ["a comparison in parentheses", quorum(`(1 +${nextLine}1 > 2)`), "violated"],
  ["a label before the return", walk("call Flush(0); W3: return"), "violated"],
  [
    "a procedure that reads its caller's parameter",
    peeks(walk("skip")).replace("call Walk(2)", "call Flush(0); return"),
    "violated"
  ],
  ["a direct call", saves("call Write()"), "holds"],
  ["an unfair process calls through a macro", saves("save()", "process (Editor = 1)"), "violated"],
  ["an endless process that is stuck", spares("1..1"), "violated"],
  ["an initial set of global variables", shares(r`quota = self, used \in 0..most`), "violated"],
  ["an initial set that is the same for all", shares(r`half = 1, quota = 2 * half, used \in 0..quota`), "violated"],
  ["an initial set for one process", shares(r`quota = self, used \in 0..quota`, "{2}"), "violated"],
  ["an initial set with fields", shares(r`size = self, used \in {[size |-> 2].size, Len(L!size)}`), "violated"]
]

const dependent = /^\S*M\.tla:5: .* the initial set of used at line 5 depends on the process: .*`with`$/

/** The macros begin in line 4. */
const nested = (
  macros: string,
  call: string,
  inv = "TRUE"
): string => r`(* --algorithm M { variables item = 1, sent = <<>>;
${macros}
process (Sender \in {7}) { S: ${call} } } *)
Inv == ${inv}`

const sendsItem = "macro send() { sent := Append(sent, item) }"
const captured =
  /^\S*M\.tla:4: .*the parameter item of the macro offer at line 4 would also replace .*: rename the parameter$/

/** The outer macro has a parameter that the inner one seems to mention. The last column is the element that is sent. */
const harmlessMacros: ReadonlyArray<readonly [name: string, macros: string, call: string, element: string]> = [
  ["is passed on", "macro send(n) { sent := <<n>> } macro offer(n) { send(n + 1) }", "offer(2)", "3"],
  ["gets the variable of its name", `${sendsItem} macro offer(item) { send() }`, "offer(item)", "1"],
  ["is self, and gets self", "macro send() { sent := <<self>> } macro offer(self) { send() }", "offer(self)", "7"],
  ["has the name of a field", "macro send() { sent := <<[n |-> 4].n>> } macro offer(n) { send() }", "offer(2)", "4"]
]

const refusals: ReadonlyArray<readonly [name: string, body: string, message: RegExp]> = [
  ["1536: a set that depends on self through a variable", shares(r`quota = self * 2, used \in 0..quota`), dependent],
  ["1536: a set that depends on self", shares(r`used \in 0..self`), dependent],
  ["1536: a set that depends on a choice", shares(r`a \in 1..2, quota = a + 1, used \in 0..quota`), dependent],
  [
    "1562: a procedure that reads the parameter of a recursive caller",
    peeks(walk("call Flush(0); return")),
    /^\S*M\.tla:7: .*put a label before the return$/
  ],
  ["1524: a call and a goto to a mistyped label", retries("Sent"), /^\S*M\.tla:6: .*the label Sent .*does not exist$/],
  [
    "1224: a parameter that an inner macro reads",
    nested(`${sendsItem} macro offer(item) { send() }`, "offer(2)"),
    captured
  ],
  [
    "1224: a parameter that an inner macro assigns",
    nested("macro clear() { item := 0 } macro offer(item) { if (TRUE) { clear() } }", "offer(sent)"),
    captured
  ],
  [
    "1224: a parameter that an inner macro binds",
    nested(r`macro any() { with (item \in 1..2) { sent := <<item>> } } macro offer(item) { any() }`, "offer(2)"),
    captured
  ],
  [
    "1224: a parameter that is read two macros below",
    nested(`${sendsItem} macro relay(item) { send() } macro offer(item) { relay(item) }`, "offer(2)"),
    captured
  ]
]

/** The file of a module after the unpatched pinned translator has run on it, and then `edit`. */
async function translatedFile(body: string, flags: ReadonlyArray<string>, edit = (text: string): string => text) {
  const file = moduleOf(body)
  execFileSync("java", [...quickly, "-cp", await pinnedJar(), "pcal.trans", "-nocfg", ...flags, file])
  return moduleOf(edit(readFileSync(file, "utf8").split("\n").slice(2, -2).join("\n")))
}

describe.skipIf(!hasJava).for(currentJar === undefined ? ["pinned"] : ["pinned", "current"])("the %s jar", (which) => {
  const check = async (file: string) =>
    tlc(file, { brief: true, jar: which === "pinned" ? await pinnedJar() : currentJar })

  test.for([...faults, ...variants, ...guards])("%s", async ([, body, verdict]) => {
    expect(await check(moduleOf(body))).toMatchObject({ verdict })
  })

  test.for(harmlessMacros)("a macro's parameter %s", async ([, macros, call, element]) => {
    expect(await check(moduleOf(nested(macros, call, `sent # <<${element}>>`)))).toMatchObject({ verdict: "violated" })
  })

  test.skipIf(which === "pinned")("1555: a conjunction in Unicode", async () => {
    expect(await check(moduleOf(quorum("a ∧ b")))).toMatchObject({ verdict: "violated" })
  })

  test.for(refusals)("%s is refused", async ([, body, message]) => {
    await expect(check(moduleOf(body))).rejects.toThrow(message)
  })

  test.for(faults)("%s, with a faulty translation whose checksums are intact", async ([, body, verdict]) => {
    const { notes, ...finding } = await check(await translatedFile(body, []))
    expect(finding).toMatchObject({ verdict })
    expect(notes!.filter((note) => /PlusCal/.test(note) && !/renamed/.test(note))).toEqual([
      expect.stringMatching(/^M.tla:\d: .*TLC read a new/)
    ])
  })
})

describe.skipIf(!hasJava)("a translation of the unpatched translator", () => {
  const verdictOf = async (file: string) => (await tlc(file, { brief: true, jar: await pinnedJar() })).verdict
  const withoutSums = (text: string): string => text.replace(/\(chksum.*/, "")
  const continued = quorum(r`a${nextLine}/\ b`)

  test.for([
    r`IF a${nextLine}THEN a = b ELSE a /\ b`,
    r`{1}${nextLine}\cup {2}`,
    r`1 :> "=" @@${nextLine}2 :> <<a => b>>`
  ])("needs no correction of %s", async (value) => {
    const { notes, verdict } = await tlc(await translatedFile(quorum(value), []), { brief: true })
    expect([verdict, notes!.filter((note) => /PlusCal/.test(note))]).toEqual(["violated", []])
  })

  test.for(["-wf", "-termination"])("keeps the fairness of %s when it is corrected", async (flag) => {
    const body = continued.replace(/Inv ==.*/, r`Prop == Termination /\ [](hasLooked => ~both)`)
    expect(await verdictOf(await translatedFile(body, [flag]))).toBe("holds")
    expect(await verdictOf(await translatedFile(body.replace("~both", "both"), [flag]))).toBe("violated")
  })

  test.for([["-wfNext", "holds"], ["-nof", "violated"]])(
    "keeps the fairness of %s for a macro",
    async ([flag, verdict]) => {
      expect(await verdictOf(await translatedFile(saves("save()"), [flag!]))).toBe(verdict)
    }
  )

  test("is corrected if -label made it", async () => {
    const body = walk("call Flush(0); return").replace("W2:", "")
    expect(await verdictOf(await translatedFile(body, ["-label"]))).toBe("violated")
  })

  test("is corrected without checksums", async () => {
    expect(await verdictOf(await translatedFile(saves("save()"), [], withoutSums))).toBe("holds")
  })

  test("without checksums leaves a loop undecided if -wf gave it fairness", async () => {
    const body = saves("save()", "process (Idler = 1) { I: skip } fair process (Editor = 2)")
      .replace("<>saved", "Termination")
    expect(await verdictOf(await translatedFile(body, ["-wf"], withoutSums))).toBe("undecided")
  })

  test.for(["-wf", "-termination"])(
    "with checksums leaves a loop undecided if only %s gave it fairness",
    async (flag) => {
      const body = "(* --algorithm M { process (Worker \\in 1..2) { W: skip } } *)\nProp == Termination"
      expect(await verdictOf(await translatedFile(body, [flag]))).toBe("undecided")
    }
  )

  test("does not restore a fair that was deleted later", async () => {
    const file = await translatedFile(saves("call Write()"), [], (text) => text.replace("fair process", "process"))
    expect(await verdictOf(file)).toBe("undecided")
  })

  describe("that was edited", () => {
    const edited = (body: string, from: string, to: string) =>
      translatedFile(body, [], (text) => {
        expect(text).toContain(from)
        return text.replace(from, to)
      })

    test("elsewhere is corrected", async () => {
      expect(await verdictOf(await edited(saves("save()"), "saved' = TRUE", "saved' = ~FALSE"))).toBe("holds")
      expect(await verdictOf(await edited(continued, "a' = TRUE", "a' = ~FALSE"))).toBe("violated")
    })

    test("keeps its edits", async () => {
      expect(await verdictOf(await edited(saves("save()"), "saved' = TRUE", "saved' = FALSE"))).toBe("violated")
    })

    test("at its fault gives no verdict of its own", async () => {
      expect(await verdictOf(await edited(saves("save()"), "WF_vars(Editor)", "SF_vars(Editor)"))).toBe("undecided")
      expect(await verdictOf(await edited(continued, "both' = a", "both' = (a)"))).toBe("violated")
    })
  })

  test("is corrected for the tools that ask for steps", async () => {
    await using spec = tla(await translatedFile(continued, []))
    const [{ to }] = await spec.init()
    expect((await spec.next([to], { properties: true }))[0]).toMatchObject([{ violates: "Inv" }, {}])
  })

  test("is corrected for a distributed search", async () => {
    const server = { host: "127.0.0.1", port: (await freePorts(1))[0]! }
    const jar = await pinnedJar()
    const worker = Effect.provide(joinServer({ jar, server, threads: 1, onNews: () => {} }), NodeServices.layer)
    const end = new AbortController()
    let ended: Promise<unknown> | undefined
    const onNews = (): void => void (ended ??= Effect.runPromiseExit(worker, { signal: end.signal }))
    try {
      const options = { distributed: true, listen: `${server.host}:${server.port}`, onNews, jar, java: quickly }
      expect(await tlc(await translatedFile(continued, []), options)).toMatchObject({ property: "Inv" })
    } finally {
      end.abort()
      await ended
    }
  })
})
