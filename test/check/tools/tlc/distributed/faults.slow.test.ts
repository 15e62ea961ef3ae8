// Goal: distributed TLC has the verdict and the count of a local run, whatever happens to its workers. Method: run the
// commands on loopback, with small heaps, signals and a proxy that cuts or delays one message.
import { spawn } from "node:child_process"
import { once } from "node:events"
import { copyFileSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { describe, expect, onTestFinished, test } from "vitest"
import { execFileSync, spawnSync } from "../../../../../check/tools/support/childProcess.ts"
import { freePorts } from "../../../../../check/tools/support/freePorts.ts"
import { withoutStatistics } from "../../../../../check/tools/tlc/withoutStatistics.ts"
import { hasJava } from "../../../../support/hasJava.ts"
import { main } from "../../../../support/Program.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { currentJar, pinnedJar } from "../../protocol/spec/jars.ts"
import { moduleWriter } from "../../protocol/spec/modules.ts"
import { ANSWER, HOST, QUESTION, startProxy } from "./Proxy.ts"

const { write } = moduleWriter()

/** Starts `lockstep tlc`, with options for its Java. */
const start = (args: ReadonlyArray<string>, java = "", env = {}) => {
  const options = { ...process.env, ...env, JAVA_TOOL_OPTIONS: `-XX:TieredStopAtLevel=1 ${java}` }
  const child = spawn(process.execPath, [main(), "tlc", ...args], { env: options, stdio: ["ignore", "pipe", "pipe"] })
  let text = ""
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (data) => child.emit("said", text += data))
  const ended = once(child, "close").then(([status]) => ({ status, text }))
  const stop = () => (child.kill(), ended)
  onTestFinished(stop)
  return {
    ended,
    stop,
    /** Resolves once the output has these words so often, or the command has ended. */
    said: async (words: string, times = 1) => {
      while (text.split(words).length <= times && child.exitCode === null)
        await Promise.race([once(child, "said"), ended])
    },
    signalJava: (signal: NodeJS.Signals) =>
      process.kill(Number(execFileSync("pgrep", ["-P", String(child.pid), "java"], { encoding: "utf8" })), signal)
  }
}

const proxied = async (...fault: Parameters<typeof startProxy>) => {
  const proxy = await startProxy(...fault)
  onTestFinished(proxy.close)
  return proxy
}

const serve = async (module: string, java = "", env = {}) => {
  const address = `${HOST}:${(await freePorts(1))[0]}`
  const server = start([module, "--distributed", "--listen", address], java, env)
  await server.said("waiting for workers")
  return {
    ...server,
    join: (options = "", threads = 1) => start(["--join", address, "--workers", `${threads}`], options, env)
  }
}

/** The exit code, and the word "violated" or the number of states of a pass. */
const resultOf = (
  { status, text }
) => [status, /^violated/m.exec(text)?.[0] ?? /^holds.*\(([\d,]+) states?\b/m.exec(text)?.[1]]

// Each of these runs a module to its end.

const oneWorker = (java = "") => async (module) => {
  const server = await serve(module)
  server.join(java)
  // A server whose only worker has gone waits for another.
  await server.said("has gone")
  return server.stop()
}

const twoWorkers = async (module) => {
  const [proxy, server] = [await proxied(QUESTION, 1, "hold"), await serve(module)]
  server.join(proxy.java, 2)
  await proxy.reached
  server.join("", 2)
  await server.said("has joined", 4)
  proxy.release()
  return server.ended
}

const cutQuestion = async (module) => {
  const [proxy, server] = [await proxied(QUESTION, 3, "cut"), await serve(module)]
  server.join(proxy.java)
  await proxy.reached
  return server.ended
}

const cutAnswer = async (module) => {
  const proxy = await proxied(ANSWER, 3, "cut")
  const server = await serve(module, proxy.java)
  server.join("", 2)
  await proxy.reached
  return server.ended
}

/** One worker has the only block while the other leaves. */
const idleWorkerLeaves = async (module) => {
  const [proxy, server] = [await proxied(QUESTION, 1, "hold"), await serve(module)]
  server.join(proxy.java)
  await proxy.reached
  const idle = server.join()
  await server.said("has joined", 2)
  await idle.stop()
  await server.said("has gone")
  proxy.release()
  return server.ended
}

/** The server cannot reach a worker, and drops it. Its answer still arrives, and then another worker joins. */
const lateAnswer = async (module) => {
  const proxy = await proxied(ANSWER, 1, "hold")
  const server = await serve(module, proxy.java)
  server.join()
  await proxy.reached
  proxy.cutsAll = true
  await server.said("has gone")
  proxy.cutsAll = false
  proxy.release()
  server.join()
  return server.ended
}

/**
 * A worker stops with the only block, and never resumes while the server runs. That is not its first block: the server
 * would then probe it within 10 s, perhaps over an idle connection, where Java has no timeout.
 */
const frozenWorker = async (module) => {
  const [proxy, server] = [await proxied(QUESTION, 3, "hold"), await serve(module)]
  const frozen = server.join(proxy.java)
  await proxy.reached
  frozen.signalJava("SIGSTOP")
  server.join()
  return server.ended.finally(() => frozen.signalJava("SIGCONT"))
}

/**
 * A worker stops in a long block, after it has answered a probe. Frequent probes would keep an idle connection open.
 */
const frozenInLongBlock = async (module) => {
  const [proxy, server] = [await proxied(QUESTION, 1, "hold"), await serve(module)]
  const frozen = server.join(proxy.java)
  await proxy.reached
  await setTimeout(30_000)
  frozen.signalJava("SIGSTOP")
  server.join()
  return server.ended.finally(() => frozen.signalJava("SIGCONT"))
}

/** Each block has one state, so the loss of any block shows. */
const count = (bad: number) =>
  write(
    "Count",
    `\nEXTENDS Naturals\nVARIABLE n\nInit == n = 0\nNext == n' = (n + 1) % 10\nSafe == n # ${bad}`,
    "INIT Init NEXT Next INVARIANT Safe"
  )

/** TLC calls a model value typed if its second character is an underscore. */
const lock = (checked: string) =>
  write(
    "Lock",
    String.raw`
EXTENDS FiniteSets, Naturals, TLC
CONSTANTS Client, Nobody
VARIABLES owner, inside
Init == owner = Nobody /\ inside = {}
Next == \/ owner' = Nobody /\ UNCHANGED inside
        \/ \E c \in Client : \/ owner = Nobody /\ owner' = c /\ UNCHANGED inside
                             \/ owner = c /\ inside' = inside \cup {c} /\ UNCHANGED owner
Mutex == Cardinality(inside) <= 1
Known == inside \subseteq Client
Clients == Permutations(Client)`,
    `INIT Init NEXT Next CONSTANTS Client = {c_1, c_2, c_3} Nobody = Nobody ${checked}`
  )

/** Each of 100 states has a small successor, and one of a megabyte that the constraint excludes. */
const wide = () =>
  write(
    "Wide",
    String.raw`
EXTENDS Naturals
VARIABLES a, done, load
Large == [i \in 1..250000 |-> 0]
Init == a = 0 /\ done = FALSE /\ load = <<>>
Next == \/ a = 0 /\ a' \in 1..100 /\ UNCHANGED <<done, load>>
        \/ a > 0 /\ done' = TRUE /\ UNCHANGED <<a, load>>
        \/ a > 0 /\ ~done /\ load' = [Large EXCEPT ![1] = a] /\ UNCHANGED <<a, done>>
Light == 1 \notin DOMAIN load
Within == a <= 100`,
    "INIT Init NEXT Next CONSTRAINT Light INVARIANT Within"
  )

/** Workers make new strings, and TLC orders strings by when it first saw them. */
const words = () =>
  write(
    "Words",
    String.raw`
EXTENDS Naturals, Sequences, TLC
VARIABLES words, turn
Init == words = {} /\ turn = "t0"
Next == \E k \in 1..10, t \in 0..2 : words' = words \cup {"w" \o ToString(k)} /\ turn' = "t" \o ToString(t)
Known == \A w \in words : \E k \in 1..10 : w = "w" \o ToString(k)`,
    "INIT Init NEXT Next INVARIANT Known"
  )

/** The variable v holds values that TLC need not enumerate, and each step uses them. */
const values = (value: string, use: string, more = "", width = 3) =>
  write(
    "Values",
    String.raw`
EXTENDS Naturals, Sequences, FiniteSets
CONSTANT Typed
VARIABLES n, v
Sum(k) == LET f[i \in 1..3] == IF i = 1 THEN k ELSE f[i - 1] + 1 IN f
Small(k) == [
  sets |-> <<SUBSET (1..k), UNION {SUBSET {k}, SUBSET {5}}, (SUBSET (1..2)) \ {{}},
             (1..2) \X {k}, [1..2 -> 0..k], [a : 0..k]>>,
  inner |-> [i \in 1..2 |-> SUBSET {k}], sum |-> Sum(k), typed |-> Typed]
Enumerate(x) == /\ \A i \in DOMAIN x.sets : Cardinality({e : e \in x.sets[i]}) = Cardinality(x.sets[i])
                /\ {} \in x.inner[1] /\ Len(x.sum) = 3 /\ x.typed = Typed
Huge(k) == <<[1..10 -> 1..10], (1..9999) \X (1..9999) \X (0..k), SUBSET (1..40)>>
Contain(x) == [i \in 1..10 |-> i] \in x[1] /\ <<5, 5, 0>> \in x[2] /\ {7} \in x[3]
Infinite(k) == Seq({k})
HasEmpty(x) == <<>> \in x
Init == n = 0 /\ v = ${value}(0)
Next == n' \in (IF n = 0 THEN 1..${width} ELSE {0}) /\ v' = ${value}(n' % 3) /\ ${use}(v)
Usable == ${use}(v)
OnlyN == n`,
    `INIT Init NEXT Next CONSTANT Typed = t_1 INVARIANT Usable ${more}`
  )

/** Without the patches of a local run, a worker finds no two subsets of {}. */
const subsets = () =>
  write(
    "Subsets",
    "\nVARIABLE n\nInit == n = 0\nNext == n' = 0 \\/ \\E a, b \\in SUBSET {} : n' = 1\nSafe == n = 0",
    "INIT Init NEXT Next INVARIANT Safe"
  )

describe.skipIf(!hasJava)("Distributed TLC (needs Java)", () => {
  const [HOLDS, VIOLATED, BAD_INPUT, UNDECIDED, CRASHED] = [0, 1, 2, 3, 4]

  test.for([
    ["a fault of the evaluator", VIOLATED, subsets, oneWorker()],
    ["typed model values", VIOLATED, () => lock("INVARIANT Mutex"), oneWorker()],
    ["typed model values under symmetry", HOLDS, () => lock("INVARIANT Known SYMMETRY Clients"), oneWorker()],
    ["a worker that runs out of memory", HOLDS, wide, oneWorker("-Xmx64m")],
    ["a question that is cut", VIOLATED, () => count(7), cutQuestion],
    ["an answer that is cut", VIOLATED, () => count(7), cutAnswer],
    ["an idle worker that leaves before a violation", VIOLATED, () => count(1), idleWorkerLeaves],
    ["an idle worker that leaves before a pass", HOLDS, () => count(10), idleWorkerLeaves],
    ["an answer of a dropped worker", HOLDS, () => count(10), lateAnswer],
    ["a frozen worker", HOLDS, () => count(10), frozenWorker],
    ["a worker that freezes in a long block", HOLDS, () => count(10), frozenInLongBlock],
    ["new strings on two workers", HOLDS, words, twoWorkers],
    ["unexpanded values", HOLDS, () => values("Small", "Enumerate"), oneWorker()],
    ["unexpanded values outside the view", HOLDS, () => values("Small", "Enumerate", "VIEW OnlyN"), oneWorker()],
    ["huge sets outside the view", HOLDS, () => values("Huge", "Contain", "VIEW OnlyN"), oneWorker()],
    // TLC keeps 16,384 queued states in memory.
    ["a queue on disk", HOLDS, () => values("Small", "Enumerate", "", 20_000), oneWorker()]
  ])("agrees with a local run for %s", async ([, status, moduleOf, distribute]) => {
    const module = moduleOf()
    const local = resultOf(await start([module]).ended)
    expect(local).toEqual([status, status === HOLDS ? expect.stringMatching(/^\d/) : "violated"])
    const distributed = await distribute(module)
    expect(resultOf(distributed), distributed.text).toEqual(local)
  })

  test("reports a stack overflow in a worker as an error of the module", async () => {
    const endless =
      "\nEXTENDS Naturals\nVARIABLE n\nRECURSIVE F(_)\nF(k) == 1 + F(k + 1)\nInit == n = 0\nNext == n' = n + 1\n"
    const server = await serve(
      write("Deep", `${endless}Safe == n < 2 \\/ F(0) > 0`, "INIT Init NEXT Next INVARIANT Safe")
    )
    const worker = server.join()
    expect((await worker.ended).text).toMatch(/StackOverflow/)
    expect(await server.ended).toMatchObject({ status: BAD_INPUT, text: expect.stringMatching(/stack|recurs/i) })
  })

  // $CURRENT_TLA2TOOLS_JAR adds the second jar, which prints a whole path.
  test.for(currentJar ? [undefined, currentJar] : [undefined])("reports a late violation's step: %s", async (jar) => {
    const server = await serve(count(7), "", { TLA2TOOLS_JAR: jar })
    server.join()
    expect(await server.ended).toMatchObject({ status: VIOLATED, text: expect.stringMatching(/Reached[^]*6[^]*7/) })
  })

  test("is undecided if a state has an infinite set", async () => {
    expect(await oneWorker()(values("Infinite", "HasEmpty", "VIEW OnlyN")))
      .toMatchObject({ status: UNDECIDED, text: expect.stringContaining("cannot be sent") })
  })

  test.each([
    // A local search violates Safe, beyond the states that the second look at a VIEW covers.
    ["Costly", UNDECIDED, "each variable of the CONSTRAINT: add cost,"],
    ["Near", HOLDS, "holds"]
  ])("a VIEW without the variable cost, and the CONSTRAINT %s", async (constraint, status, words) => {
    const module = write(
      "Viewed",
      String.raw`
EXTENDS Naturals
VARIABLES x, y, cost
Init == x = 0 /\ y = 0 /\ cost = 0
Next == x' = x + 1 /\ y' = y /\ cost' \in IF x < 2100 THEN {0} ELSE IF x = 2100 THEN {0, 1} ELSE {1}
position == <<x, y>>
View == <<position>>
Costly == x < 2101 \/ cost = 1
Near == x < 5
Safe == x < 2102`,
      `INIT Init NEXT Next VIEW View CONSTRAINT ${constraint} INVARIANT Safe`
    )
    expect(await oneWorker()(module)).toMatchObject({ status, text: expect.stringContaining(words) })
  })

  test.skipIf(spawnSync("jar", ["--version"]).status !== 0)(
    "refuses a jar that a patch does not fit (needs a JDK)",
    async () => {
      const [cwd, file] = [temporaryDirectory(), "tlc2/tool/distributed/TLCServerThread"]
      copyFileSync(await pinnedJar(), join(cwd, "other.jar"))
      const classes = [`${file}.class`, `${file}$TLCTimerTask.class`]
      execFileSync("jar", ["xf", "other.jar", ...classes], { cwd })
      for (const path of classes.map((name) => join(cwd, name))) {
        writeFileSync(path, readFileSync(path, "latin1").replaceAll("RemoteWorkerLost", "RemoteWorkerGone"), "latin1")
      }
      execFileSync("jar", ["uf", "other.jar", ...classes], { cwd })
      const env = { TLA2TOOLS_JAR: join(cwd, "other.jar") }
      const address = `${HOST}:${(await freePorts(1))[0]}`
      expect(await start([count(10), "--distributed", "--listen", address], "", env).ended).toMatchObject({
        status: CRASHED,
        text: expect.stringMatching(/other.jar does not fit: .* TLCServerThread.handleRemoteWorkerLost/)
      })
      expect(await start([count(10)], "", env).ended).toMatchObject({ status: HOLDS })
    }
  )

  test("refuses a worker without the patches", async () => {
    const address = (await freePorts(1))[0]
    await start([count(10), "--distributed", "--listen", `${HOST}:${address}`]).said("waiting for workers")
    const home = temporaryDirectory()
    const options = [
      withoutStatistics(home),
      `-Djava.io.tmpdir=${home}`,
      `-Dtlc2.tool.distributed.TLCServer.port=${address}`
    ]
    const { stdout } = spawnSync("java", [
      ...options,
      "-cp",
      await pinnedJar(),
      "tlc2.tool.distributed.TLCWorker",
      HOST
    ], { encoding: "utf8" })
    expect(stdout).toMatch(/Failed to start worker[^]*local class incompatible/)
  })

  test("names the signal that ended a worker's Java", async () => {
    const [proxy, server] = [await proxied(QUESTION, 1, "hold"), await serve(count(10))]
    const worker = server.join(proxy.java)
    await proxy.reached
    worker.signalJava("SIGKILL")
    expect(await worker.ended).toMatchObject({
      status: CRASHED,
      text: expect.stringMatching(/Java was ended by SIGKILL.*\n$/)
    })
  })

  test("names the cause of a crash of Java, and not its options", async () => {
    const server = await serve(count(10))
    const worker = await server.join("-XX:+NoSuchOption").ended
    expect(worker).toMatchObject({ status: CRASHED, text: expect.stringContaining("NoSuchOption") })
    const local = await start([count(10)], "-Xshare:off -XX:MaxMetaspaceSize=1m").ended
    expect(local.text).toContain("Metaspace")
    expect(worker.text + local.text).not.toMatch(/Picked up|server at/)
  })
})
