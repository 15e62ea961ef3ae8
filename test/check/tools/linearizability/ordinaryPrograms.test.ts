// Goal: no doubt and no refusal fails a correct service. Method: tests as people write them, each of which must pass.
import { setImmediate as tick } from "node:timers/promises"
import { isDeepStrictEqual as eq } from "node:util"
import { produce } from "immer"
import { expect, test } from "vitest"
import * as lockstep from "../../../../entries/linearizability.ts"
import { verifyTransactions } from "../../../../entries/transactions.ts"

const { assertLinearizable: ok, OnlineChecker, Recorder, sequential } = lockstep

let seed = 1
const rnd = (n) => (seed = (seed * 1103515245 + 12345) % 2147483648, Math.floor(seed / 65536) % n)
const pick = (xs) => xs[rnd(xs.length)]
const lag = async () => {
  for (let k = rnd(4); k >= 0; k--) await tick()
}
const wire = (x) => x === undefined ? x : JSON.parse(JSON.stringify(x))
const served = async (f) => {
  await lag()
  const r = wire(f())
  await lag()
  return r
}
const clients = (n, each, f) =>
  Promise.all(Array.from({ length: n }, async (_, c) => {
    for (let i = 0; i < each; i++) await f(c, i)
  }))
const quiet = (p) => p.catch(() => {})
/** The service is the model's own functions behind a wire, so it is correct. */
const own = (init, ops, work, options) => async () => {
  const model = sequential(init, ops, options), recorder = new Recorder()
  let state = structuredClone(init)
  const client = recorder.client(
    model,
    Object.fromEntries(
      Object.entries(ops).map(([name, f]) => [name, (...args) => served(() => {
        const [next, output] = f(structuredClone(state), ...args.map(wire))
        state = next
        return output
      })])
    )
  )
  await clients(3, 15, (c, i) => work(client, c, i))
  ok(recorder.history(), model)
}
/** The same for a custom step. `apply` is the service. */
const stepped = (model, service, work) => async () => {
  const recorder = new Recorder(), it = service()
  const wrapped = () =>
    recorder.wrap(
      Object.fromEntries(Object.keys(it).map((op) => [op, (v) => served(() => it[op](wire(v)))])),
      Object.fromEntries(Object.keys(it).map((op) => [op, (value = null) => ({ op, key: "k", value })]))
    )
  const all = [wrapped(), wrapped(), wrapped()]
  await clients(3, 15, (c, i) => work(all[c], c, i))
  ok(recorder.history(), { name: "mine", ...model })
}
const fits = (x, v) => x.return === null || eq(x.output, v)
const users = ["ann", "bo", "cy"].map((id) => ({ id, role: "member" }))
const kvService = () => {
  const m = new Map()
  return { get: (k) => served(() => m.get(k)), put: (k, v) => served(() => void m.set(k, v)), m }
}
const kvCalls = { get: (key) => ({ op: "get", key }), put: (key, value) => ({ op: "put", key, value }) }
const kvWork = (c, i, n) => rnd(2) ? c.get(pick(["a", "b"])) : c.put(pick(["a", "b"]), `${n}.${i}`)
const byHand = (now, n, delay = served) => async () => {
  const m = new Map(), ops = []
  await clients(n, 40, async (client, i) => {
    const isPut = rnd(2) === 0, value = isPut ? `${client}.${i}` : null, call = now()
    const output = await delay(() => isPut ? (m.set("k", value), null) : m.get("k") ?? null)
    ops.push({ client, op: isPut ? "put" : "get", key: "k", value, call, return: now(), output })
  })
  ok(ops, lockstep.kv)
}
const txns = (now, n) => async () => {
  const db = { x: [], y: [] }, all = []
  let next = 0
  await clients(n, 20, async (client) => {
    const call = now(), [a, b] = rnd(2) ? ["x", "y"] : ["y", "x"], v = ++next
    const operations = await served(() => {
      const r = [...db[a]]
      db[b].push(v)
      return [["r", a, r], ["append", b, v]]
    })
    all.push({ client, call, return: now(), operations })
  })
  const { verdict, ...rest } = verifyTransactions(all, "strict-serializable")
  if (verdict !== "ok") throw new Error(`${verdict}: ${JSON.stringify(rest).slice(0, 200)}`)
}
const online = (model, run) => async () => {
  const checker = new OnlineChecker(model), recorder = new Recorder({ online: { checker, onViolation() {} } })
  await run(recorder)
  const r = checker.result()
  if (r.verdict !== "ok") throw new Error(`${r.verdict}: ${r.reason}`)
}
const lockService = (loses) => {
  let holder, n = 0
  return (me) => ({
    tryacquire: async () => {
      const r = await served(() => holder === undefined && (holder = me, true))
      if (loses && ++n % 7 === 0) throw new Error("timeout")
      return r
    },
    release: () => served(() => holder === me && (holder = undefined, true))
  })
}
const lockCalls = { tryacquire: () => ({ op: "tryacquire", key: "l" }), release: () => ({ op: "release", key: "l" }) }

const tests = {
  // Models from `sequential`
  "cart of objects": own([], {
    add: (s, it) => [[...s, it], s.length + 1],
    remove: (s, sku) => [s.filter((x) => x.sku !== sku), null],
    list: (s) => [s, s]
  }, (c) => pick([() => c.add({ sku: pick(["a", "b"]), qty: 1 }), () => c.remove(pick(["a", "b"])), () => c.list()])()),
  "room: find by id, then filter by identity": own([], {
    join: (s, u) => s.some((x) => x.id === u.id) ? [s, false] : [[...s, u], true],
    leave: (s, u) => {
      const it = s.find((x) => x.id === u.id)
      return [s.filter((x) => x !== it), it !== undefined]
    }
  }, (c) => rnd(2) ? c.join(pick(users)) : c.leave(pick(users))),
  "room: indexOf of what find found": own([], {
    join: (s, u) => s.some((x) => x.id === u.id) ? [s, false] : [[...s, u], true],
    leave: (s, u) => {
      const k = s.indexOf(s.find((x) => x.id === u.id))
      if (k >= 0) s.splice(k, 1)
      return [s, k >= 0]
    }
  }, (c) => rnd(2) ? c.join(pick(users)) : c.leave(pick(users))),
  "last writer wins, edits its argument": own(
    { doc: null, v: 0 },
    {
      put: (s, d) => {
        d.v = s.v + 1
        return [{ doc: d, v: d.v }, d.v]
      },
      get: (s) => [s, s.doc]
    },
    (c) => rnd(2) ? c.put({ t: rnd(2) }) : c.get()
  ),
  "patch by Object.assign": own(
    { doc: { a: 0 } },
    { patch: (s, p) => [{ doc: Object.assign(s.doc, p) }, null], get: (s) => [s, s.doc] },
    (c) => rnd(2) ? c.patch({ [pick(["a", "b"])]: rnd(2) }) : c.get()
  ),
  "cas of objects, deep equal": own(
    { n: 0 },
    { cas: (s, a, b) => eq(s, a) ? [b, true] : [s, false], get: (s) => [s, s] },
    (c) => rnd(2) ? c.cas({ n: rnd(2) }, { n: rnd(2) }) : c.get()
  ),
  "cas of objects, JSON text": own(
    { n: 0, m: 1 },
    { cas: (s, a, b) => JSON.stringify(s) === JSON.stringify(a) ? [b, true] : [s, false], get: (s) => [s, s] },
    (c) => rnd(2) ? c.cas({ n: rnd(2), m: 1 }, { n: rnd(2), m: 1 }) : c.get()
  ),
  "idempotent payments": own(
    { total: 0, seen: {} },
    {
      pay: (s, p) => {
        if (!(p.id in s.seen)) {
          s.seen[p.id] = p
          s.total += p.amount
        }
        return [s, s.seen[p.id]]
      },
      total: (s) => [s, s.total]
    },
    (c) => rnd(3) ? c.pay({ id: `p${rnd(9)}`, amount: 5 }) : c.total()
  ),
  "Immer in the model": own(
    { items: [] },
    {
      add: (s, it) => [
        produce(s, (d) => {
          d.items.push(it)
        }),
        null
      ],
      pop: (s) => [
        produce(s, (d) => {
          d.items.shift()
        }),
        s.items[0] ?? null
      ]
    },
    (c) => rnd(2) ? c.add({ n: rnd(2) }) : c.pop()
  ),
  "get returns undefined": own(
    {},
    { get: (s, k) => [s, s[k]], set: (s, k, v) => [{ ...s, [k]: v }, undefined] },
    (c, n, i) => rnd(2) ? c.get(pick(["a", "b"])) : c.set(pick(["a", "b"]), i)
  ),
  "LRU by the order of keys": own(
    {},
    {
      get: (s, k) => {
        const v = s[k]
        if (v === undefined) return [s, null]
        delete s[k]
        s[k] = v
        return [s, v]
      },
      set: (s, k, v) => {
        delete s[k]
        s[k] = v
        if (Object.keys(s).length > 2) delete s[Object.keys(s)[0]]
        return [s, null]
      }
    },
    (c, n, i) => rnd(2) ? c.get(pick(["a", "b", "c"])) : c.set(pick(["a", "b", "c"]), i)
  ),
  "refusals as objects": own(5, {
    take: (s, n) => s >= n ? [s - n, { ok: true, left: s - n }] : [s, { ok: false, error: "empty" }],
    give: (s, n) => [s + n, { ok: true }]
  }, (c) => rnd(2) ? c.take(2) : c.give(1)),
  // Custom steps
  "step: spreads": stepped({
    init: [],
    step: (s, x) => x.op === "push" ? [...s, x.value] : fits(x, s.at(-1) ?? null) ? s.slice(0, -1) : undefined
  }, () => {
    const s = []
    return { push: (v) => void s.push(v), pop: () => s.pop() ?? null }
  }, (c, n, i) => rnd(2) ? c.push(n * 100 + i) : c.pop()),
  "step: structuredClone": stepped({
    init: { q: [] },
    step: (s, x) => {
      const t = structuredClone(s)
      if (x.op === "push") return t.q.push(x.value), t
      return fits(x, t.q.shift() ?? null) ? t : undefined
    }
  }, () => {
    const s = []
    return { push: (v) => void s.push(v), pop: () => s.shift() ?? null }
  }, (c, n, i) => rnd(2) ? c.push({ id: n * 100 + i }) : c.pop()),
  "step: Immer": stepped({
    init: { q: [] },
    step: (s, x) =>
      x.op === "push"
        ? produce(s, (d) => {
          d.q.push(x.value)
        })
        : fits(x, s.q[0] ?? null)
        ? produce(s, (d) => {
          d.q.shift()
        })
        : undefined
  }, () => {
    const s = []
    return { push: (v) => void s.push(v), pop: () => s.shift() ?? null }
  }, (c, n, i) => rnd(2) ? c.push({ id: n * 100 + i }) : c.pop()),
  "step: Map with equal and hash": stepped({
    init: new Map(),
    equal: eq,
    hash: (s) => s.size,
    step: (s, x) =>
      x.op === "inc"
        ? new Map(s).set(x.value, (s.get(x.value) ?? 0) + 1)
        : fits(x, s.get(x.value) ?? 0)
        ? s
        : undefined
  }, () => {
    const s = {}
    return { inc: (k) => void (s[k] = (s[k] ?? 0) + 1), get: (k) => s[k] ?? 0 }
  }, (c) => rnd(2) ? c.inc(pick(["a", "b"])) : c.get(pick(["a", "b"]))),
  "step: lists its keys": stepped({
    init: {},
    step: (s, x) => x.op === "add" ? { ...s, [x.value]: 1 } : fits(x, Object.keys(s)) ? s : undefined
  }, () => {
    const s = new Set()
    return { add: (k) => void s.add(k), list: () => [...s] }
  }, (c) => rnd(2) ? c.add(`k${rnd(9)}`) : c.list()),
  // Recording
  "wrap: get returns undefined": async () => {
    const r = new Recorder(), s = kvService(), all = [0, 1, 2].map(() => r.wrap(s, kvCalls))
    await clients(3, 20, (n, i) => kvWork(all[n], i, n))
    ok(r.history(), lockstep.kv)
  },
  "wrap: one shared client, lost replies": async () => {
    const r = new Recorder(), s = kvService()
    let n = 0
    const lossy = (f) => async (...a) => {
      const v = await f(...a)
      if (++n % 9 === 0) throw new Error("reset")
      return v
    }
    const c = r.wrap({ get: lossy(s.get), put: lossy(s.put) }, kvCalls)
    await clients(4, 30, (k, i) => quiet(kvWork(c, i, k)))
    ok(r.history(), lockstep.kv)
  },
  "an output function throws on a 503": async () => {
    const r = new Recorder(), s = kvService()
    let n = 0
    const output = (res) => {
      if (res.status !== 200) throw new Error(`HTTP ${res.status}`)
      return res.body.value
    }
    const http = (f) => async (...a) => {
      const value = await f(...a) ?? null
      return ++n % 11 === 0 ? { status: 503 } : { status: 200, body: { value } }
    }
    const c = r.wrap(
      { get: http(s.get), put: http(s.put) },
      { get: (key) => ({ op: "get", key, output }), put: (key, value) => ({ op: "put", key, value, output }) }
    )
    await clients(3, 20, (k, i) => quiet(kvWork(c, i, k)))
    ok(r.history(), lockstep.kv)
  },
  "keys are numbers": async () => {
    const r = new Recorder(), c = r.wrap(kvService(), kvCalls)
    await clients(3, 20, (n, i) => rnd(2) ? c.get(rnd(2)) : c.put(rnd(2), `${n}.${i}`))
    ok(r.history(), lockstep.kv)
  },
  "a refusal is thrown, with hasFailed": async () => {
    class No extends Error {}
    let b = 5
    const m = sequential(5, { withdraw: (s, n) => s >= n ? [s - n, null] : [s, "no"], balance: (s) => [s, s] }),
      r = new Recorder({ hasFailed: (e) => e instanceof No })
    const c = r.client(m, {
      withdraw: (n) =>
        served(() => {
          if (b < n) throw new No()
          b -= n
        }),
      balance: () => served(() => b)
    })
    await clients(3, 10, () => quiet(rnd(2) ? c.withdraw(2) : c.balance()))
    ok(r.history(), m)
  },
  "ten buyers, one seat, the others throw": async () => {
    class Sold extends Error {}
    let seats = 1
    const m = sequential(1, { buy: (s) => s > 0 ? [s - 1, true] : [s, false] }),
      r = new Recorder({ hasFailed: (e) => e instanceof Sold })
    const c = r.client(m, {
      buy: () =>
        served(() => {
          if (seats < 1) throw new Sold()
          seats--
          return true
        })
    })
    await Promise.allSettled(Array.from({ length: 12 }, () => c.buy()))
    ok(r.history(), m)
  },
  "lock, no errors": async () => {
    const r = new Recorder(), s = lockService(false), all = [0, 1, 2].map((n) => r.wrap(s(n), lockCalls))
    await clients(3, 15, async (n) => {
      if (await all[n].tryacquire()) await all[n].release()
    })
    ok(r.history(), lockstep.lock)
  },
  "lock, lost replies, keepsNumber": async () => {
    const r = new Recorder(),
      s = lockService(true),
      all = [0, 1, 2].map((n) => r.wrap(s(n), lockCalls, { keepsNumber: true }))
    await clients(3, 15, async (n) => {
      if (await all[n].tryacquire().catch(() => true)) await all[n].release()
    })
    ok(r.history(), lockstep.lock)
  },
  "queue: a blocking pop times out when empty": async () => {
    class Empty extends Error {}
    const q = [], r = new Recorder({ hasFailed: (e) => e instanceof Empty })
    const c = r.wrap(
      {
        enq: (v) => served(() => void q.push(v)),
        deq: () =>
          served(() => {
            if (!q.length) throw new Empty()
            return q.shift()
          })
      },
      { enq: (value) => ({ op: "enq", key: "q", value }), deq: () => ({ op: "deq", key: "q" }) }
    )
    await clients(3, 20, (n, i) => quiet(rnd(2) ? c.enq(n * 100 + i) : c.deq()))
    ok(r.history(), lockstep.queue)
  },
  "sequential consistency, one client each": async () => {
    const r = new Recorder(), s = kvService(), all = [0, 1].map(() => r.wrap(s, kvCalls))
    await clients(2, 6, (n, i) => kvWork(all[n], i, n))
    if (lockstep.checkSequential(r.history(), lockstep.kv).verdict !== "ok") throw new Error("no pass")
  },
  // Histories by hand
  "Date.now(), 1 client": byHand(Date.now, 1),
  "rounded performance.now(), 4 clients": byHand(() => Math.round(performance.now() * 1000), 4),
  "performance.now(), 4 clients": byHand(() => performance.now(), 4),
  "a counter as the clock": byHand(((t) => () => t++)(0), 4),
  "transactions, Date.now(), 1 client": txns(Date.now, 1),
  "transactions, performance.now()": txns(() => performance.now(), 4),
  // Online
  "online: get returns undefined": online(lockstep.kv, async (r) => {
    const c = r.wrap(kvService(), kvCalls)
    await clients(3, 30, (n, i) => kvWork(c, i, n))
  }),
  "online: sequential with void": ((m) =>
    online(m, async (r) => {
      let b = 0
      const c = r.client(m, { add: (n) => served(() => void (b += n)), get: () => served(() => b) })
      await clients(3, 30, () => rnd(2) ? c.add(1) : c.get())
    }))(sequential(0, { add: (s, n) => [s + n, null], get: (s) => [s, s] }))
}

test.for(Object.entries(tests))("%s", async ([, run]) => {
  seed = 7919
  await expect(run()).resolves.toBeUndefined()
})
