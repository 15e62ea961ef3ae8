// Runs in which TLC's own verdict is false, or says too little: reduced graphs, samples, warnings and unused actions.
import { describe, expect, test } from "vitest"
import { tlc } from "../../../../../check/tools/protocol/check/index.ts"
import type { TlcOptions } from "../../../../../check/tools/protocol/check/index.ts"
import { follow, tla } from "../../../../../entries/protocol.ts"
import { moduleWriter } from "../spec/modules.ts"
import { hasJava } from "../../../../support/hasJava.ts"

const { write } = moduleWriter()
const check = (body: string, config: string, options: TlcOptions = {}) =>
  tlc(write("M", `\nEXTENDS Naturals, TLC\n${body}`, `${config}\nCHECK_DEADLOCK FALSE`), { brief: true, ...options })

/** For a run that would end the shared JVM, whose start costs more than a JVM of its own. */
const alone = { brief: false }

/** A lamp that is switched until its battery is empty, and then stays off. */
const lamp = `VARIABLES on, used
  Switch == used < 6 /\\ on' = ~on /\\ used' = used + 1
  Spec == on = FALSE /\\ used = 0 /\\ [][Switch]_<<on, used>> /\\ WF_used(Switch)
  Seen == on  Both == <<on, used>>  Few == used < 3  Many == used < 9  Early == used' < 3
  Shallow == TLCGet("level") < 3
  Blinks == []<>on  Dies == <>[]~on  Lit == <>on`
const ring = `VARIABLES x, laps
  Turn == x' = (x + 1) % 3 /\\ laps' = 1 - laps
  Spec == x = 0 /\\ laps = 0 /\\ [][Turn]_<<x, laps>> /\\ WF_x(Turn)
  Seen == x  Often == []<>(x = 1)  Stops == <>[](x = 0)  Small == x < 3`

describe.skipIf(!hasJava)("liveness in a reduced graph", () => {
  test.for(
    [
      ["VIEW Seen PROPERTY Blinks", "undecided", /VIEW Seen can hide .* merges/],
      ["CONSTRAINT Few PROPERTY Blinks", "undecided", /CONSTRAINT Few can hide .* cuts off a step Switch/],
      ["PROPERTIES Lit Blinks (* *) CONSTRAINTS\n Many Few", "undecided", /CONSTRAINTS Many, Few can hide/],
      ["ACTION_CONSTRAINTS Early PROPERTY Blinks", "undecided", /ACTION_CONSTRAINTS Early can hide/],
      ["CONSTRAINT Shallow PROPERTY Blinks", "undecided", /CONSTRAINT Shallow can hide/],
      ["CONSTRAINT Many VIEW Both PROPERTY Dies", "holds", /^Dies$/],
      ["CONSTRAINT Few INVARIANT Many", "holds", /^Many$/],
      ["VIEW Seen INVARIANT Few", "violated", /^Few is false, which VIEW Seen hides/]
    ] as const
  )("%s is %s", async ([config, verdict, title]) => {
    expect(await check(lamp, `SPECIFICATION Spec ${config}`))
      .toMatchObject({ verdict, title: expect.stringMatching(title) })
  })

  test("a counterexample that exists only in the VIEW is undecided", async () => {
    expect(await check(lamp, "SPECIFICATION Spec VIEW Seen PROPERTY Dies", alone))
      .toMatchObject({ verdict: "undecided", title: expect.stringContaining("may not exist without VIEW Seen") })
  })

  test("a counterexample that also exists without the VIEW is a violation, and is shown without it", async () => {
    const { behaviour = [], loop = 0, ...finding } = await check(
      ring,
      "SPECIFICATION Spec VIEW Seen PROPERTY Stops",
      alone
    )
    expect([finding.verdict, finding.property, behaviour.length - loop]).toEqual(["violated", "Stops", 6])
  })
})

describe.skipIf(!hasJava)("a finding", () => {
  test("names the false temporal property, which a constraint cannot have made false", async () => {
    expect(await check(ring, "SPECIFICATION Spec PROPERTIES Stops Often CONSTRAINT Small", alone))
      .toMatchObject({ verdict: "violated", property: "Stops", title: expect.stringMatching(/Stops at .*M.tla:6/) })
  })

  test("comes from one worker if it is about liveness", async () => {
    const { notes, verdict } = await check(ring, "SPECIFICATION Spec PROPERTY Often", { ...alone, workers: 2 })
    expect([verdict, notes]).toEqual(["holds", expect.arrayContaining([expect.stringContaining("one worker")])])
  })

  test("names the actions that were never enabled, and no value, condition or unused definition", async () => {
    write("Part", "\nVARIABLE y\nKeep == y' = y\nLose == y = \"no\" /\\ y' = y\nAny == Keep \\/ Lose")
    const { notes, verdict } = await check(
      `VARIABLES todo, y
      P == INSTANCE Part
      Size == todo'  Grows == 3 \\in todo'  Spare == todo' = {}  Helper == todo' = {9}
      Take(j) == todo' = todo \\ {j} /\\ Size # {7} /\\ ~Grows /\\ P!Any
      Drop(j) == j > 5 /\\ Helper /\\ UNCHANGED y
      Next == \\E j \\in todo : Take(j) \\/ Drop(j)
      Spec == todo = {1, 2} /\\ y = "yes" /\\ [][Next]_<<todo, y>>
      Small == 3 \\notin todo`,
      "SPECIFICATION Spec INVARIANT Small"
    )
    expect(verdict).toBe("holds")
    expect(notes).toContain("These actions were never enabled: Drop, P!Lose.")
  })

  test("names the unused actions of an instance whose specification has the root's name", async () => {
    write("Inner", `\nVARIABLE y\nKeep == y' = y\nLose == y = 2 /\\ y' = y\nSpec == y = 1 /\\ [][Keep \\/ Lose]_y`)
    const body = "VARIABLE y\nI == INSTANCE Inner\nSpec == I!Spec\nOne == y = 1"
    const { notes } = await check(body, "SPECIFICATION Spec INVARIANT One")
    expect(notes).toContain("These actions were never enabled: I!Lose.")
  })

  const counter = "VARIABLES x, y\nInit == x = 0 /\\ y = 0\nUp == x < 5 /\\ x' = x + 1 /\\ y' = y\nZero == y = 0\n"
  test.for(
    [
      ['Next == Up /\\ TLCSet("exit", x = 1)', "INIT Init NEXT Next", "undecided", /ended before its search/],
      ["Pick == RandomElement({1})\nNext == Up /\\ Pick = 1", "INIT Init NEXT Next", "undecided", /RandomElement/],
      ["Pick == RandomElement({1})", "INIT Init NEXT Up", "holds", /Zero/],
      ["Spec == Init /\\ [][Up]_x", "SPECIFICATION Spec", "undecided", /lacks y/],
      [
        "Jump == y' = 1 /\\ x' = x\nSpec == Init /\\ [][Up]_<<x, y>> /\\ WF_y(Jump)\nFar == <>(x = 9)",
        "SPECIFICATION Spec PROPERTY Far",
        "undecided",
        /no behaviour satisfies/
      ],
      [
        "Next == x < 2 /\\ Up\nSpec == Init /\\ [][Next]_<<x, y>> /\\ WF_x(Up)\nFar == <>(x = 9)",
        "SPECIFICATION Spec PROPERTY Far",
        "undecided",
        /no behaviour satisfies/
      ],
      ["all == [a |-> x, b |-> y]\nSpec == Init /\\ [][Up]_all", "SPECIFICATION Spec", "holds", /Zero/]
    ] as const
  )("is $2: $3", async ([body, config, verdict, title]) => {
    expect(await check(counter + body, `${config} INVARIANT Zero`))
      .toMatchObject({ verdict, title: expect.stringMatching(title) })
  })

  test("has SANY's warnings, and the definitions that the configuration replaces", async () => {
    write("A", "\nLimit == 1\nGood == TRUE")
    write("B", "\nLimit == 1\nGood == FALSE")
    const run = (invariant: string) =>
      tlc(
        write("M", `\nEXTENDS Naturals, A, B\n${counter}Top == 2`, `INIT Init NEXT Up CONSTANT Top = 3 ${invariant}`),
        { brief: true }
      )
    expect(await run("INVARIANT Zero CHECK_DEADLOCK FALSE")).toMatchObject({
      verdict: "holds",
      notes: expect.arrayContaining([
        expect.stringMatching(/^SANY warns: .*Limit/),
        "The configuration replaces these definitions: Top."
      ])
    })
    expect((await run("INVARIANT Good CHECK_DEADLOCK FALSE")).title).toMatch(/two modules define Good differently/)
  })
})

describe.skipIf(!hasJava)("a property that checks less than it seems to", () => {
  write("Goal", "\nVARIABLE y\nReaches(n) == (y = n) ~> (y = 0)")
  const checkProperty = (formula: string) =>
    check(`${ring}\nG == INSTANCE Goal WITH y <- x\nP == ${formula}`, "SPECIFICATION Spec PROPERTY P")
  const predicate = { verdict: "undecided", title: expect.stringContaining("PROPERTY P is a state predicate") }

  test.each(["x = 0", "Small /\\ ENABLED Turn"])("the state predicate %s is undecided", async (formula) => {
    expect(await checkProperty(formula)).toMatchObject(predicate)
  })

  test("a state predicate is undecided in follow too", async () => {
    await using spec = tla(write("M", `\nEXTENDS Naturals\n${ring}\nP == x = 0`, "SPECIFICATION Spec PROPERTY P"))
    expect(await follow(spec, [{ action: "Turn" }])).toMatchObject(predicate)
  })

  test.for(
    [
      ["(x = 7) ~> (x = 8)", [/^An implication in P holds vacuously: .*x = 7.* at M.tla:8 is true in no explored/]],
      ["[](x = 7 => <>(x = 8))", [/x = 7/]],
      ["\\A n \\in 7 .. 8 : LET m == n IN G!Reaches(m)", [/y = n.* at Goal.tla:3/]],
      ["G!Reaches(2) /\\ G!Reaches(7)", [/y = n/]],
      ["\\A n \\in 2 .. 3 : G!Reaches(n)", []],
      ["Small /\\ Often", [/only to the initial states: Small/]],
      ["x = 0 /\\ [][Turn]_x", []]
    ] as const
  )("%s has the notes %s", async ([formula, expected]) => {
    const { notes, verdict } = await checkProperty(formula)
    expect([verdict, notes!.slice(0, -1)]).toEqual(["holds", expected.map((note) => expect.stringMatching(note))])
  })
})
