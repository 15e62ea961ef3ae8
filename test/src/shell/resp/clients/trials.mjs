// What is tried with every client; the programs in other languages do the same. Prints a line for each trial: NAME: ok, or
// what came instead. What takes time is waited for, as long as it takes.
export const say = (line) => process.stdout.write(`${line}\n`)

const release = `if redis.call("get",KEYS[1]) == ARGV[1] then return redis.call("del",KEYS[1]) else return 0 end`

const messageOf = async (work) => {
  try {
    return `no error, but ${JSON.stringify(await work())}`
  } catch (error) {
    return `error ${error.message.split("\n")[0]}`
  }
}

export const trials = async (mode, client) => {
  /** `work` gives what came, and what should have come. */
  const check = async (name, work) => {
    try {
      const [got, expected] = (await work()).map((all) => JSON.stringify(all))
      say(`${name}: ${got === expected ? "ok" : `${got}, not ${expected}`}`)
    } catch (error) {
      say(`${name}: ${error.message.split("\n")[0]}`)
    }
  }
  if (mode === "stalled") {
    // Whoever has the lock must not hear that somebody has it.
    return check("a lock taken while no majority answers", async () => {
      let taken
      try {
        taken = await client.setIfAbsent(`stalled ${process.pid}`, "mine")
      } catch {
        return ["an error", "an error"]
      }
      // If not, it may be ours.
      return [taken, true]
    })
  }
  await check("strings", async () => {
    await client.set("k", "a value, ä")
    return [[await client.get("k"), await client.remove(["k", "none"]), await client.get("k")], ["a value, ä", 1, null]]
  })
  await check(
    "SET NX",
    async () => [[await client.setIfAbsent("lock", "a"), await client.setIfAbsent("lock", "b")], [true, false]]
  )
  await check(
    "a lock is released by its holder",
    async () => [
      [
        await client.evaluate(release, "lock", "b"),
        await client.evaluate(release, "lock", "a"),
        await client.get("lock")
      ],
      [0, 1, null]
    ]
  )
  await check("a pipeline", async () => [await client.pipeline([["p1", "v"], ["p2", "v"], ["p3", "v"]]), true])
  await check(
    "a transaction takes effect at one moment",
    async () => [
      [await client.transaction([["t1", "v"], ["t2", "w"]]), await client.getAll(["t1", "t2"])],
      [["OK", "OK"], ["v", "w"]]
    ]
  )
  await check(
    "a transaction is refused when a watched key has changed",
    async () => [
      [
        await client.watched("w", () => {}),
        await client.watched("w", () => client.set("w", "another")),
        await client.get("w")
      ],
      [true, false, "another"]
    ]
  )
  await check("counters", async () => {
    await client.remove(["c"])
    return [
      [await client.add("c", 1), await client.add("c", 41), await client.add("c", -2), await client.get("c")],
      [1, 42, 40, "40"]
    ]
  })
  await check("several keys at once, and all of them", async () => {
    const pairs = Array.from({ length: 30 }, (_, n) => [`several ${n}`, `${n}`])
    await client.setAll(pairs)
    const found = await client.scan("several *")
    return [
      [await client.getAll(pairs.map(([key]) => key)), found.sort()],
      [pairs.map(([, value]) => value), pairs.map(([key]) => key).sort()]
    ]
  })
  await check("keys that end, and a lock with a time limit", async () => {
    await client.remove(["e", "limited"])
    await client.setFor("e", "v", 10_000)
    const left = await client.left("e")
    const taken = [
      await client.lock("limited", "a", 600_000),
      await client.lock("limited", "b", 600_000),
      await client.evaluate(release, "limited", "a")
    ]
    const short = await client.lock("limited", "a", 300)
    while (!await client.lock("limited", "c", 600_000)) await new Promise((resolve) => setTimeout(resolve, 50))
    const released = [await client.evaluate(release, "limited", "a"), await client.evaluate(release, "limited", "c")]
    return [[left > 9_000 && left <= 10_000 || left, taken, short, released], [true, [true, false, 1], true, [0, 1]]]
  })
  await check("ends on conditions, and a lock with a token", async () => {
    await client.remove(["x", "report"])
    await client.set("x", "v")
    const changed = [
      await client.expire("x", 10_000, "NX"),
      await client.expire("x", 5_000, "GT"),
      await client.expire("x", 5_000, "LT")
    ].map(Number)
    const left = await client.endOf("x") - Date.now() / 1000
    const lock = () => client.call(["LOCKSTEP.LOCK", "report", "600000"])
    const tokens = [await lock(), await lock()]
    const released = await client.call(["DELEX", "report", "IFEQ", `${tokens[0]}`])
    return [
      [changed, left > 0 && left <= 5_001 || left, tokens[0] > 0, tokens, released, await lock() > tokens[0]],
      [[1, 0, 1], true, true, [tokens[0], null], 1, true]
    ]
  })
  await check("another database is refused, and nothing is written", async () => {
    const error = await messageOf(() => client.setInOtherDatabase("elsewhere", "v"))
    return [[error.startsWith("error ") || error, await client.get("elsewhere")], [true, null]]
  })
  await check("2,000 keys at once", async () => {
    const keys = Array.from({ length: 2_000 }, (_, n) => `m${n}`)
    await client.set("m7", "v")
    return [await client.remove(keys), 1]
  })
}
