// Goal: an argument that JSON cannot hold reaches the model as the service got it, or is refused.
import { describe, expect, test } from "vitest"
import { checkLinearizable, Recorder, sequential } from "../../../../../entries/linearizability.ts"

describe("an argument", () => {
  const verdictOf = async (model, service, use) => {
    const recorder = new Recorder()
    await use(recorder.client(model, service))
    return checkLinearizable(recorder.history(), model).verdict
  }

  test("that is a Buffer arrives as one", async () => {
    const model = sequential(0, { send: (n, bytes) => [n, Buffer.isBuffer(bytes) && bytes.toString()] })
    expect(await verdictOf(model, { send: async (bytes) => `${bytes}` }, (client) => client.send(Buffer.from("hi"))))
      .toBe("ok")
  })

  test("that is a date is found in a state that the model changes in place", async () => {
    const room = sequential([], { book: (days, day) => [days, !days.includes(day) && days.push(day) > 0] })
    const twice = (client) => Promise.all([client.book(new Date(0)), client.book(new Date(0))])
    expect(await verdictOf(room, { book: async () => true }, twice)).toBe("illegal")
  })

  test("that is a date may be changed by the model", async () => {
    const model = sequential(0, { next: (n, day) => [n, day.setTime(day.getTime() + 1)] })
    const twice = (client) => Promise.all([client.next(new Date(0)), client.next(new Date(0))])
    expect(await verdictOf(model, { next: async () => 1 }, twice)).toBe("ok")
  })

  test("that is a date may be changed by a model that catches errors", async () => {
    const next = (n, day) => {
      try {
        return [n, day.setTime(1)]
      } catch {
        return [n, "invalid"]
      }
    }
    expect(await verdictOf(sequential(0, { next }), { next: async () => 1 }, (client) => client.next(new Date(0))))
      .toBe("ok")
  })

  test.each([["in place", (state) => state], ["in a clone", structuredClone]])(
    "that is a date keeps its time if the model changes an equal one %s",
    async (_, copy) => {
      const leases = sequential(
        [],
        {
          grant: (ends, end) => [[...ends, end], null],
          extendFirst: (state) => {
            const ends = copy(state)
            ends[0]?.setTime(5)
            return [ends, ends.map(Number)]
          }
        },
        { hash: JSON.stringify }
      )
      const use = async (client) => {
        await client.grant(new Date(0))
        await client.grant(new Date(0))
        await client.extendFirst()
      }
      expect(await verdictOf(leases, { grant: async () => {}, extendFirst: async () => [5, 0] }, use)).toBe("ok")
    }
  )

  test.each([Infinity, -Infinity, NaN, 5n])("that follows another one may be %s", async (limit) => {
    const model = sequential(0, { put: (n, _, given) => [n, Object.is(given, limit)] })
    expect(await verdictOf(model, { put: async () => true }, (client) => client.put("a", limit))).toBe("ok")
  })

  test.each([(cause) => cause instanceof RangeError, (cause) => Object.hasOwn(cause, "message")])(
    "that is not JSON is refused, and gives no violation, if the model asks %s",
    async (ask) => {
      const model = sequential(0, { fail: (n, _, cause) => [n, ask(cause)] })
      await expect(verdictOf(model, { fail: async () => true }, (client) => client.fail(1, new RangeError("late"))))
        .rejects.toThrow("not JSON")
    }
  )

  test("keeps its JSON parts beside a signal, and a model that looks at the signal is refused", async () => {
    const call = (client) => client.add(1, { times: 2, signal: new AbortController().signal })
    const modelOf = (result) => sequential(0, { add: (n, _, options) => [n, result(options)] })
    expect(await verdictOf(modelOf(({ times }) => times), { add: async () => 2 }, call)).toBe("ok")
    await expect(verdictOf(modelOf(({ signal }) => signal.aborted), { add: async () => false }, call)).rejects.toThrow(
      "not JSON"
    )
  })
})
