// Goal: a file from another tool gets the right verdict or is refused with the cause, and is never silently skipped.
// Method: a small file of each kind, as its tool writes it.
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, test } from "vitest"
import { beginningWith, checkLinearizable, cas, counter, kv, register } from "../../../../../entries/linearizability.ts"
import type { Json } from "../../../../../entries/linearizability.ts"
import { verifyFiles } from "../../../../../check/tools/linearizability/files/verify.ts"
import type { VerifyOptions } from "../../../../../check/tools/linearizability/files/verify.ts"
import { utf16Forms } from "../../../../support/encodings.ts"
import { long } from "../../../../support/long.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const folder = temporaryDirectory()

/** The verdict on a file, with the model and whatever is said about it; or why it is refused, without the file's name. */
const found = async (text: string | Uint8Array, options?: VerifyOptions): Promise<string> => {
  const file = join(folder, "history")
  writeFileSync(file, text)
  try {
    const { histories: [h] } = await verifyFiles([file], options)
    return [
      h!.verdict,
      h!.model,
      ...(h!.nothing === undefined ? [] : [h!.nothing]),
      ...h!.bad.map(({ reason }) => reason)
    ].join(" ")
  } catch (error) {
    return (error as Error).message.replace(`${file}:`, "")
  }
}

const edn = (...events: ReadonlyArray<string>) =>
  events.map((event) => event.replace(/^(\S+) (\S+) (\S+) ?/, "{:process $1, :type :$2, :f :$3, :value ") + "}").join(
    "\n"
  )

describe("missing or unreadable operations never give the verdict ok", () => {
  test("a history without operations or without replies is undecided", async () => {
    expect(await found("")).toBe("unknown register there is no operation to check")
    const timeouts = edn("0 invoke write 1", "0 info write 1", "1 invoke read nil", "1 info read nil")
    expect(await found(timeouts)).toBe("unknown register no operation was answered, so there is nothing to check")
    expect(await found(edn(":nemesis info start nil", ":nemesis info stop nil"))).toBe(
      "unknown register there is no operation to check; passed over: 2 events of :nemesis, which is no client"
    )
    expect((await verifyFiles([join(folder, "history")])).exitCode).toBe(3)
  })

  test("a log is read with any logger name and any prefix before the operation", async () => {
    for (const before of ["jepsen.util: ", "jepsen.util - ", "jepsen.print: ", "jepsen.util: [ 2109497754 ] "]) {
      const log = ["1\t:invoke\t:read\tnil", "1\t:ok\t:read\t2"].map((event) =>
        `2024-08-10 07:24:20,100{GMT}\tINFO\t[jepsen worker 1] ${before}${event}`
      )
      expect(await found(log.join("\n"))).toMatch(/^illegal cas .*read\(\) returned 2/)
      expect(await found(`${log[0]}\n${log[1]!.slice(0, -6)}`)).toBe(
        "2: not an operation: expected process, type, f and value"
      )
    }
  })

  test("processes may have names", async () => {
    const events = (process: unknown) =>
      JSON.stringify([
        { process, type: "invoke", f: "read", value: null },
        { process, type: "ok", f: "read", value: 2 }
      ])
    for (const process of ["0", "worker-1", 3]) {
      expect(await found(events(process))).toMatch(new RegExp(`^illegal register client "?${process}"?'s read`))
    }
    expect(await found(events("nemesis"))).toMatch(/^unknown .* 2 events of nemesis/)
    for (const process of [1.5, "", { id: 1 }])
      expect(await found(events(process))).toMatch(/is neither an integer nor a name$/)
    // In EDN a name may be a keyword or a symbol. What only tells of itself is no client.
    for (const process of [":reader", "reader-1"]) {
      const named = edn(
        ":clock info skew 3",
        "0 invoke write 1",
        "0 ok write 1",
        `${process} invoke read nil`,
        `${process} ok read 2`
      )
      expect(await found(named)).toMatch(/^illegal register/)
      expect(await found(`0 :invoke :write 1\n${process}\t:invoke\t:read\tnil\n${process}\t:ok\t:read\t2`)).toMatch(
        /^illegal cas/
      )
    }
  })

  test("a file of comments is undecided, and a completed read without a value is refused", async () => {
    expect(await found("; nothing\n;; here")).toBe("unknown register there is no operation to check")
    expect(await found('{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"ok","f":"read","result":5}'))
      .toMatch(/^2:1: this read is ok, but has no value/)
  })

  test("events that are not sorted by time are refused", async () => {
    const at = (time: number, event: string) => edn(event).replace("}", `, :time ${time}}`)
    const [write, read] = [["0 invoke write 1", "0 ok write 1"], ["1 invoke read nil", "1 ok read nil"]] as const
    const byProcess = (from: number) =>
      [at(100, write[0]), at(200, write[1]), at(from, read[0]), at(from + 50, read[1])].join("\n")
    expect(await found(byProcess(110))).toMatch(/^3: the time goes back by 90: events must be in the order/)
    expect(await found(byProcess(195), { nil: "absent" })).toMatch(/^illegal/)
  })
})

describe("values are read as their tool means them, and a guess is reported", () => {
  const ok = async (events: string, options?: VerifyOptions) => expect(await found(events, options)).toMatch(/^ok/)

  test("a compare-and-set that fails with an error does not count as a failed comparison", async () => {
    const log = (reason: string) =>
      ["2 :invoke :write 3", "2 :ok :write 3", "1 :invoke :cas [3 5]", `1 :fail :cas [3 5] ${reason}`].map((event) =>
        `INFO  jepsen.util - ${event}`
      ).join("\n")
    expect(await found(log(""))).toMatch(/^illegal cas/)
    await ok(log(":connection-refused"))
    expect(await found(log(":timeout"))).toMatch(/^unknown cas no read was answered/)
    const more = edn("2 invoke write 3", "2 ok write 3", "1 invoke cas [3 5]", "1 fail cas [3 5], :error :refused")
    await ok(more, { fail: "answered-no" })
    expect(await found(more.replace(", :error :refused", ""), { fail: "answered-no" })).toMatch(/^illegal cas/)
  })

  test("micro-operations are recognized as transactions under any operation name", async () => {
    for (const value of ["[[:w 9 2]]", "[:w 9 2]", "[1 [[:w 9 2]]]"]) {
      expect(await found(edn(`2 invoke write ${value}`, `2 ok write ${value}`))).toMatch(
        /^1:1: micro-operations .* verifyTransactions is for them$/
      )
    }
    await ok(edn('2 invoke cas ["w" nil 2]', '2 ok cas ["w" nil 2]'))
  })

  test("versioned registers are recognized, with and without keys", async () => {
    const events = (key: (value: string) => string, last: string) =>
      edn(
        `0 invoke write ${key("[nil 3]")}`,
        `0 ok write ${key("[1 3]")}`,
        `1 invoke read ${key("[nil nil]")}`,
        `1 ok read ${key("[1 3]")}`,
        `1 invoke cas ${key("[nil [3 4]]")}`,
        `1 ok cas ${key("[2 [3 4]]")}`,
        `0 invoke read ${key("[nil nil]")}`,
        `0 ok read ${key(last)}`
      )
    for (const key of [(value: string) => value, (value: string) => `["k" ${value}]`]) {
      expect(await found(events(key, "[2 4]"))).toBe("ok versioned")
      expect(await found(events(key, "[3 4]"))).toMatch(/^illegal versioned/)
      expect(await found(events(key, "[2 3]"))).toMatch(/^illegal versioned/)
    }
  })

  test("a read is invoked without a version, register ignores versions, and cas [nil 1] has none", async () => {
    const events = (read: string) =>
      edn("0 invoke write [nil 3]", "0 ok write [1 3]", "1 invoke read nil", `1 ok read ${read}`)
    expect(await found(events("[1 3]"))).toBe("ok versioned")
    expect(await found(events("[1 3]"), { model: "register" })).toBe("ok register")
    expect(await found(events("[1 4]"), { model: "register" })).toMatch(/^illegal register/)
    expect(await found(edn("0 invoke cas [nil 1]", "0 ok cas [nil 1]", "1 invoke cas [nil 2]", "1 ok cas [nil 2]")))
      .toMatch(/^illegal cas/)
  })

  test("an argument of an operation that takes none is refused, with a hint on keys", async () => {
    const locks = edn("0 invoke acquire :a", "0 ok acquire :a", "1 invoke acquire :b", "1 ok acquire :b")
    expect(await found(locks)).toBe(
      '1: the value of acquire must be null, and is ":a": keys are written [key value], or as the event\'s :key'
    )
    await ok(locks.replaceAll(/:value (:\w)/g, "[$1 nil]").replaceAll("[:", ":value [:"))
    await ok(locks.replaceAll(/:value (:\w)/g, ":key $1, :value nil"))
    expect(await found(edn("0 invoke write [1 2]", "0 ok write [1 2]", "1 invoke read 1", "1 ok read 2"))).toMatch(
      /^3: the value of read must be null, and is 1/
    )
    // As Knossos completes histories.
    await ok(edn("0 invoke write 1", "0 ok write 1", "1 invoke read 1", "1 ok read 1"))
  })

  test("either all operations name a key, or none", async () => {
    const keyed = edn("0 invoke write 1", "0 ok write 1", "0 invoke read nil", "0 ok read 1").replaceAll(
      ":value",
      ':key "a", :value'
    )
    await ok(keyed)
    expect(await found(`${keyed}\n${edn("1 invoke read nil", "1 ok read 7")}`)).toMatch(
      /^5:1: some operations have a key, and others have none/
    )
  })

  test("if invocations contain their results, an ambiguous pair such as [1 5] needs --keys", async () => {
    const completed = edn(
      "0 invoke write [1 5]",
      "0 ok write [1 5]",
      "0 invoke write [2 6]",
      "0 ok write [2 6]",
      "1 invoke read [1 5]",
      "1 ok read [1 5]"
    )
    expect(await found(completed)).toBe(
      "5: [1,5] may be a key with its value, or all a value: say --keys in-values or --keys none"
    )
    await ok(completed, { keys: "in-values" })
    expect(await found(completed, { keys: "none" })).toMatch(/^illegal register/)
    // Something else tells.
    await ok(`${completed}\n${edn("1 invoke read [3 nil]", "1 ok read [3 nil]")}`)
    expect(await found(`${completed}\n${edn("1 invoke cas [1 5]", "1 ok cas [1 5]")}`)).toMatch(/^illegal cas/)
  })

  test("lock operations mean the same in a log as in EDN", async () => {
    const events = ["0 :invoke :acquire nil", "0 :ok :acquire nil", "1 :invoke :release nil", "1 :ok :release nil"]
    await ok(edn(...events.map((event) => event.replaceAll(" :", " "))))
    await ok(events.join("\n"))
    const fences = [
      "0 :invoke :acquire nil",
      "0 :ok :acquire 5",
      "0 :invoke :release nil",
      "0 :ok :release nil",
      "1 :invoke :acquire nil",
      "1 :ok :acquire 4"
    ]
    expect(await found(fences.join("\n"))).toMatch(/^illegal fenced-lock/)
  })

  test("a read of [0 1] is a set of two elements by default, and a key with its value for a counter", async () => {
    const events = (...values: ReadonlyArray<string>) =>
      edn(
        ...values.flatMap((value) => [`0 invoke add ${value}`, `0 ok add ${value}`]),
        "0 invoke read [0 nil]",
        "0 ok read [0 1]"
      )
    expect(await found(events("[0 0]", "[0 1]"))).toBe("ok set")
    expect((await verifyFiles([join(folder, "history")])).histories[0]!.notes).toEqual([
      expect.stringContaining("--model counter")
    ])
    expect(await found(events("[0 0]", "[0 1]"), { model: "counter" })).toBe("ok counter")
    expect(await found(events("[0 3]", "[0 -2]"))).toBe("ok counter")
  })

  test("a read of nil matches any value only with --nil anything", async () => {
    const events = edn(
      "0 invoke write 1",
      "0 ok write 1",
      "1 invoke read nil",
      "1 ok read nil",
      "1 invoke read nil",
      "1 ok read 1"
    )
    expect(await found(events, { nil: "anything" })).toBe("ok register")
    expect((await verifyFiles([join(folder, "history")], { nil: "anything" })).histories[0]!.notes).toEqual([
      expect.stringContaining("--nil absent")
    ])
    expect(await found(events)).toMatch(/^illegal register/)
    expect(await found(events, { nil: "absent" })).toMatch(/^illegal register/)
  })
})

describe("the value of an :ok event", () => {
  test("is passed to a custom model, with its fields in the file's order", async () => {
    const seen: Array<unknown> = []
    const own = join(folder, "own.mjs")
    writeFileSync(
      own,
      "export default { name: 'own', init: 0, step: (_, x) => { globalThis.seen.push([x.op, x.value, x.output]); return 0 } }"
    )
    Object.assign(globalThis, { seen })
    const events = edn(
      "0 invoke write 3",
      "0 ok write {:version 7, :at 1}",
      "0 invoke acquire nil",
      "0 ok acquire 5",
      "0 invoke cas [1 2]",
      "0 ok cas [1 2]"
    )
    expect(await found(events, { model: own })).toContain("unknown own model own allows whatever is answered")
    expect(seen.map((x) => JSON.stringify(x))).toEqual(
      expect.arrayContaining(['["write",3,{":version":7,":at":1}]', '["acquire",null,5]', '["cas",[1,2],true]'])
    )
  })

  test("is checked if it is a fencing token or a counter's new value", async () => {
    const fences = (second: number) =>
      edn(
        "0 invoke acquire nil",
        "0 ok acquire 5",
        "0 invoke release nil",
        "0 ok release nil",
        "1 invoke acquire nil",
        `1 ok acquire ${second}`
      )
    expect(await found(fences(6))).toBe("ok fenced-lock")
    expect(await found(fences(4), { model: "fenced-lock" })).toMatch(/^illegal fenced-lock/)
    expect(await found(edn("0 invoke add 1", "0 ok add 3", "0 invoke read nil", "0 ok read 1"))).toMatch(
      /^illegal counter/
    )
  })

  test("is ignored by a model that expects no output, but false is refused", async () => {
    expect(await found(edn("0 invoke write 3", '0 ok write "done"', "0 invoke read nil", "0 ok read 3"))).toBe(
      "ok register"
    )
    expect(await found(edn("0 invoke write 3", "0 ok write true", "0 invoke read nil", "0 ok read 3"))).toBe(
      "ok register"
    )
    expect(await found(edn("0 invoke write 3", "0 ok write false"))).toBe("1: the output of write must be null")
    expect(await found(edn("0 invoke acquire nil", "0 ok acquire :mine"))).toBe("ok mutex")
    expect(await found(edn("0 invoke acquire nil", "0 ok acquire false"))).toBe("1: the output of acquire must be true")
  })
})

describe("files of Jepsen and other tools are read without conversion", () => {
  const events = [
    "2\t:invoke\t:write\t3",
    "2\t:ok\t:write\t3",
    ":nemesis\t:info\t:start\tnil",
    "1\t:invoke\t:read\tnil",
    "1\t:ok\t:read\t2"
  ]

  test("history.txt, and a whole jepsen.log", async () => {
    expect(await found(events.join("\n"))).toMatch(/^illegal cas/)
    const logged = events.map((event) => `2024-08-10 07:24:20,100{GMT}\tINFO\t[jepsen worker 2] jepsen.util: ${event}`)
    const settings = [
      "2024-08-10 07:24:10,100{GMT}\tINFO\t[main] jepsen.core: Command line:",
      "lein run test",
      "{:remote nil",
      " :concurrency 5}",
      ""
    ]
    expect(await found([...settings, ...logged].join("\n"))).toMatch(/^illegal cas/)
  })

  test("the directory of a run is one history", async () => {
    const run = join(folder, "run")
    mkdirSync(run)
    writeFileSync(join(run, "history.edn"), edn("0 invoke write 1", "0 ok write 1", "0 invoke read nil", "0 ok read 1"))
    writeFileSync(join(run, "history.txt"), events.join("\n"))
    writeFileSync(join(run, "jepsen.log"), "INFO  jepsen.core - no operations here")
    writeFileSync(join(run, "results.edn"), "{:valid? true}")
    const { histories, skipped, verdict } = await verifyFiles([run])
    expect([histories.map(({ file }) => file), skipped.length, verdict]).toEqual([[join(run, "history.edn")], 3, "ok"])
    // As are the logs of the database, and the history key by key.
    mkdirSync(join(run, "n1"))
    writeFileSync(join(run, "test.jepsen"), "JEPSEN")
    writeFileSync(join(run, "n1", "db.log"), '{"level":"info"}')
    writeFileSync(join(run, "n1", "history.edn"), edn("0 invoke read nil", "0 ok read 1"))
    expect((await verifyFiles([run])).histories.map(({ file }) => file)).toEqual([join(run, "history.edn")])
  })

  test("events as JSON lines, and Porcupine's operations", async () => {
    const lines = [["invoke", null], ["ok", 7]].map(([type, value]) =>
      JSON.stringify({ process: 0, type, f: "read", value })
    )
    expect(await found(lines.join("\n"))).toMatch(/^illegal register/)
    const operation = (Op: number | string, Value: string, Call: string, Return: string, output = "") =>
      `{"ClientId":0,"Input":{"Op":${
        JSON.stringify(Op)
      },"Key":"x","Value":"${Value}"},"Call":${Call},"Output":{"Value":"${output}"},"Return":${Return},"Metadata":null}`
    const put = operation(1, "a", "1700000000000000001", "1700000000000000002")
    const get = (output: string) => operation("get", "", "1700000000000000003", "1700000000000000004", output)
    expect(await found(`[${put},${get("a")}]`)).toBe("ok kv-empty")
    expect(await found(`${put}\n${get("")}`)).toMatch(/^illegal kv-empty/)
    // Never heard of again.
    expect(await found(`${put.replace("1700000000000000002", "9223372036854775807")}\n${get("")}`))
      .toMatch(/^unknown kv-empty no update/)
    // What says more than the labs' map, or less, is something else.
    expect(await found(put.replace('"Value":""', '"Value":"","Err":"ErrVersion"'))).toMatch(
      /^1:1: this has "err".* it needs an own --model$/
    )
    expect(await found(put.replace('"Op":1', '"Op":1,"Epoch":7'))).toMatch(/^1:1: this has "epoch"/)
    expect(await found(`${put}\n${get("b").replace('"Key":"x",', "")}`)).toMatch(
      /^2:1: some operations have a Key, and others have none$/
    )
    for (const end of ['"later"', "4.5"])
      expect(await found(put.replace("1700000000000000002", end))).toMatch(/with integers as times$/)
  })

  test("queues in a log, and compare-and-sets that name their key beside both values", async () => {
    const queue = [
      "0 :invoke :enqueue 1",
      "0 :ok :enqueue 1",
      "0 :invoke :enqueue 2",
      "0 :ok :enqueue 2",
      "1 :invoke :dequeue nil",
      "1 :ok :dequeue 1"
    ]
    expect(await found(queue.map((event) => `INFO  jepsen.util - ${event}`).join("\n"))).toBe("ok queue")
    const keyed = (read: string) =>
      edn(
        '0 invoke write ["a" "v0"]',
        '0 ok write ["a" "v0"]',
        '1 invoke write ["b" "w0"]',
        '1 ok write ["b" "w0"]',
        '0 invoke cas ["a" "v0" "v1"]',
        '0 ok cas ["a" "v0" "v1"]',
        '1 invoke read ["a" nil]',
        `1 ok read ["a" "${read}"]`
      )
    expect(await found(keyed("v1"))).toBe("ok cas")
    expect(await found(keyed("v0"))).toMatch(/^illegal cas/)
  })

  test("a custom model that is derived from a built-in one keeps its own initial state", async () => {
    const library = fileURLToPath(new URL("../../../../../entries/linearizability.ts", import.meta.url))
    const model = join(folder, "from0.ts")
    writeFileSync(
      model,
      `import { register } from ${
        JSON.stringify(library)
      }\nexport const model = { ...register, name: "register from 0", init: "0" }`
    )
    const events = (first: string) =>
      edn(
        "0 invoke read nil",
        `0 ok read ${first}`,
        "0 invoke write 72",
        "0 ok write 72",
        "1 invoke read nil",
        "1 ok read 72"
      )
    expect(await found(events("0"), { model })).toBe("ok register from 0")
    expect(await found(events("nil"), { model, nil: "absent" })).toMatch(/^illegal register from 0/)
  })

  test("other names for lock operations, and the drain of a queue", async () => {
    expect(await found(edn("0 invoke lock nil", "0 ok lock nil", "1 invoke lock nil", "1 ok lock nil"))).toMatch(
      /^illegal mutex/
    )
    const drained = (answer: string) =>
      edn(
        "0 invoke enqueue 1",
        "0 ok enqueue 1",
        "0 invoke enqueue 2",
        "0 ok enqueue 2",
        "1 invoke drain nil",
        `1 ok drain ${answer}`
      )
    expect(await found(drained("[2 1]"), { model: "unordered-queue" })).toBe("ok unordered-queue")
    expect(await found(drained("[2 2]"), { model: "unordered-queue" })).toMatch(/^illegal unordered-queue/)
  })

  test("operations in an array, or with their fields on several lines", async () => {
    const operation = (op: string, call: number, value: Json, output: Json) => ({
      client: 1,
      op,
      key: "x",
      value,
      call,
      return: call + 1,
      output
    })
    const large = 1_700_000_000_000_000_000
    for (const read of [1, 2]) {
      const operations = [operation("write", large, 1, null), operation("read", large + 1024, null, read)]
      const texts = [
        JSON.stringify(operations),
        JSON.stringify(operations, null, 2),
        operations.map((x) => JSON.stringify(x, null, 2)).join("\n")
      ]
      for (const text of texts) expect(await found(text)).toMatch(read === 1 ? /^ok register$/ : /^illegal register/)
    }
    expect(await found('[{"client": 1,\n "op": 3}]')).toMatch(/^1: not an operation: /)
  })

  test("logs with colours, or numbered lines", async () => {
    const log = events.map((event) => `\u001b[36mINFO\u001b[0m jepsen.util - ${event}\u001b[0m`)
    expect(await found(log.join("\n"))).toMatch(/^illegal cas/)
    const failed = ["0 :invoke :write 3", "0 :ok :write 3", "1 :invoke :cas [3 5]", "1 :fail :cas [3 5]"]
    expect(await found(failed.map((event) => `INFO jepsen.util - ${event}\u001b[0m`).join("\n"))).toMatch(
      /^illegal cas/
    )
    expect(await found(events.map((event, i) => `     ${i + 1}\t${event}`).join("\n"))).toMatch(/^illegal cas/)
  })

  test("a spreadsheet's table is refused with advice", async () => {
    for (const by of [",", ";", "\t"]) {
      const rows = [
        ["client", "op", "key", "value", "call", "return", "output"],
        ["1", "write", "x", "1", "0", "1", ""]
      ]
      expect(await found(rows.map((row) => row.join(by)).join("\r\n"))).toMatch(
        /^1: not a history .*; of a table, each row must become a line of JSON$/
      )
    }
  })

  test("a file with over 65,536 operation names is refused with its line", long, async () => {
    const names = Array.from(
      { length: 2 ** 16 + 1 },
      (_, i) => `{"client":1,"op":"w${i}","key":"x","value":1,"call":${i},"return":${i},"output":null}`
    )
    expect(await found(names.join("\n"))).toMatch(/^65537: too large: more than 65536 names of operations/)
  })

  test("lines may end in CRLF, and are refused if they end in CR", async () => {
    expect(await found(events.join("\r\n"))).toMatch(/^illegal cas/)
    for (const lines of [events, ["; a comment", ...events]]) {
      expect(await found(lines.join("\r"))).toBe("1: the lines end in CR: save the file with LF or CRLF")
    }
  })

  const readOf = (value) => edn("0 invoke read nil", `0 ok read "${value}"`)

  test("a byte-order mark is skipped, and the replacement character is text", async () => {
    expect(await found(`\uFEFF${readOf("ü\uFFFD")}`)).toMatch(/^illegal register .* returned "ü\uFFFD"/)
  })

  test("a file in Latin-1 is refused with its line", async () => {
    expect(await found(Buffer.from(readOf("ü"), "latin1"))).toBe("2: not UTF-8: save it as UTF-8")
  })

  test.for(utf16Forms)("a file in %s is refused, also in a directory", async ([, encode]) => {
    const refusal = "1: not UTF-8: save it as UTF-8"
    expect(await found(encode(readOf("u")))).toBe(refusal)
    const directory = mkdtempSync(join(folder, "encoded"))
    writeFileSync(join(directory, "good.edn"), edn("0 invoke read nil", "0 ok read nil"))
    writeFileSync(join(directory, "notes.txt"), encode("These notes are no history.\n"))
    expect((await verifyFiles([directory])).histories).toHaveLength(1)
    writeFileSync(join(directory, "run.txt"), encode(readOf("u")))
    await expect(verifyFiles([directory])).rejects.toThrow(`run.txt:${refusal}`)
  })
})

describe("a report names the likely cause of a violation or an error", () => {
  const notes = async () => (await verifyFiles([join(folder, "history")])).histories[0]!.notes

  test("an initial value gets a hint on --init", async () => {
    const events = edn("0 invoke read nil", "0 ok read 0", "0 invoke write 72", "0 ok write 72")
    expect(await found(events)).toMatch(/^illegal/)
    expect(await notes()).toEqual([expect.stringContaining("with --init 0 ")])
    expect(await found(events, { init: 0 })).toBe("ok register")
    expect(await found(events, { init: 1 })).toMatch(/^illegal/)
    expect(await found(events, { init: 1, model: "mutex" })).toContain("model mutex can't begin with 1")
  })

  test("different initial values get a hint for each key", async () => {
    const events = edn('0 invoke read ["a" nil]', '0 ok read ["a" 7]', '0 invoke read ["b" nil]', '0 ok read ["b" 8]')
    expect(await found(events)).toMatch(/^illegal/)
    expect(await notes()).toEqual([
      expect.stringContaining("with --key a --init 7 "),
      expect.stringContaining("with --key b --init 8 ")
    ])
    for (const [key, init] of [["a", 7], ["b", 8]] as const)
      expect(await found(events, { key, init })).toMatch(/^unknown register no update/)
  })

  test("a custom model receives enqueue under that name, and a note names an operation that it never allows", async () => {
    const model = join(folder, "stack.mjs")
    const stack = (push: string) =>
      `export default { name: "stack", init: [], step: (all, x) => x.op === "${push}" ? [...all, x.value] : x.op === "dequeue" && (x.return === null || x.output === (all.at(-1) ?? null)) ? all.slice(0, -1) : undefined }`
    const events = edn("0 invoke enqueue 1", "0 ok enqueue 1", "0 invoke dequeue nil", "0 ok dequeue 1")
    writeFileSync(model, stack("enq"))
    expect(await found(events, { model })).toMatch(/^illegal stack/)
    expect((await verifyFiles([join(folder, "history")], { model })).histories[0]!.notes).toEqual([
      "model stack allows enqueue in no state"
    ])
    writeFileSync(model.replace(".mjs", "2.mjs"), stack("enqueue"))
    expect(await found(events, { model: model.replace(".mjs", "2.mjs") })).toBe("ok stack")
  })

  test("a note says that a string was read where a number was written", async () => {
    expect(await found(edn("0 invoke write 1", "0 ok write 1", "1 invoke read nil", '1 ok read "1"'))).toMatch(
      /^illegal/
    )
    expect(await notes()).toEqual(['"1" was read, and 1 written: a string is no number'])
    // What is there at first needs no --init.
    const get = (output: string, call: number) =>
      `{"client":1,"op":"get","key":"x","value":null,"call":${call},"return":${call + 1},"output":"${output}"}`
    expect(await found(`${get("", 0)}\n${get("b", 2)}`, { model: "kv-empty" })).toMatch(/^illegal/)
    expect(await notes()).toBeUndefined()
  })

  test("a log's failed compare-and-sets and reads of nil get hints on --fail and --nil", async () => {
    const log = [
      "0 :invoke :write 3",
      "0 :ok :write 3",
      "1 :invoke :cas [3 5]",
      "1 :fail :cas [3 5]",
      "1 :invoke :read nil",
      "1 :ok :read nil"
    ].join("\n")
    expect(await found(log)).toMatch(/^illegal/)
    expect(await notes()).toEqual([expect.stringContaining("with --fail no-effect --nil anything ")])
    expect(await found(log, { fail: "no-effect", nil: "anything" })).toMatch(/^unknown cas every answered read/)
    const counted = [
      "0 :invoke :read nil",
      "0 :ok :read nil",
      "0 :invoke :add 1",
      "0 :ok :add 1",
      "0 :invoke :read nil",
      "0 :ok :read 1"
    ].join("\n")
    expect(await found(counted)).toBe("ok counter")
    expect(await found(counted, { nil: "anything" })).toBe("ok counter")
  })

  test("a failed write that was read is named, and a reordering queue gets a hint on unordered-queue", async () => {
    expect(await found(edn("0 invoke write 638", "0 fail write 638", "1 invoke read nil", "1 ok read 638"))).toMatch(
      /client 0's write\(638\) failed \(line 1\)$/
    )
    expect(
      await found(
        edn(
          "0 invoke enqueue 1",
          "0 ok enqueue 1",
          "0 invoke enqueue 2",
          "0 ok enqueue 2",
          "1 invoke dequeue nil",
          "1 ok dequeue 2"
        )
      )
    ).toMatch(/^illegal queue/)
    expect(await notes()).toEqual([expect.stringContaining("--model unordered-queue")])
  })

  test("the error for a bug in a custom model names the model and its file", async () => {
    const model = join(folder, "changing.mjs")
    writeFileSync(
      model,
      "export default { name: 'mine', init: [], step: (all, x) => { all.push(x.value); return all } }"
    )
    expect(await found(edn("0 invoke write 1", "0 ok write 1"), { model })).toMatch(
      /model mine of .*changing.mjs: the step of model mine changes a state in place/
    )
  })

  test("the library refuses a malformed operation and an invalid initial state", () => {
    const x = { client: 0, op: "read", key: "x", value: null, call: 0, return: 1, output: 0 }
    const wrong = [
      { return: undefined },
      { return: -1 },
      { call: "0" },
      { client: "a" },
      { output: undefined },
      { output: new Map([[1, 2]]) },
      { value: NaN }
    ]
    for (const fields of wrong)
      expect(() => checkLinearizable([{ ...x, ...fields } as typeof x], register)).toThrow(
        /^operation 0 \(read of client .*\): \w+ must be/
      )
    const { key: _, ...keyless } = x
    expect(() => checkLinearizable([x, keyless as typeof x], register)).toThrow(
      "some operations have a key, and others have none"
    )
    expect(() => checkLinearizable([{ ...x, client: undefined } as unknown as typeof x], register)).toThrow(
      "client must be an integer"
    )
    expect(() => checkLinearizable([x], { ...register, init: 0 })).toThrow(
      "0 is no state of model register; beginningWith(register, value)"
    )
    expect(() => checkLinearizable([x], "register" as unknown as typeof register)).toThrow("not a model")
    expect(checkLinearizable([x], { ...register, init: "0" }).verdict).toBe("ok")
    // Made of a model that was made so, or as a class would.
    expect(checkLinearizable([x], { ...beginningWith(register, 1)!, init: "0" }).verdict).toBe("ok")
    expect(checkLinearizable([x], Object.assign(Object.create(counter) as typeof counter, { init: 1 })).verdict).toBe(
      "illegal"
    )
    const strict = { ...register, step: () => undefined }
    expect(checkLinearizable([x], beginningWith(strict, 0)!).verdict).toBe("illegal")
  })

  test("the library says why an operation does not fit its model, and `from` sets the initial value", () => {
    const x = (
      op: string,
      value: Json,
      output: Json
    ) => [{ client: 0, op, key: "x", value, call: 0, return: 1, output }]
    expect(() => checkLinearizable(x("cas", { from: 1 }, true), cas)).toThrow("the value of cas must be [from, to]")
    expect(() => checkLinearizable(x("pop", null, 1), register)).toThrow('operation "pop" is unknown to model register')
    for (
      const [model, op, value] of [
        [register, "read", 5],
        [cas, "read", 5],
        [kv, "get", "a"],
        [counter, "read", 5]
      ] as const
    ) {
      expect(checkLinearizable(x(op, null, value), model.from!(value)!).verdict).toBe("ok")
      expect(checkLinearizable(x(op, null, value), model).verdict).toBe("illegal")
    }
  })
})
