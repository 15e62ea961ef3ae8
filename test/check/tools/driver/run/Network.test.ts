import { expect, test } from "vitest"
import type { Transport } from "../../../../../check/tools/driver/adapter/protocol.ts"
import type { Run } from "../../../../../check/tools/driver/run/Run.ts"
import { puppet } from "./Puppet.ts"

/** Messages 1 and 2 go from s1 to s2, 3 is a reply from s2 to s1, and 4 goes from s1 to s3. */
const busy = async (transport: Transport): Promise<Run> => {
  const { act, run } = await puppet({ transport })
  await act(1, {}, { sent: [{ id: 1, to: 2 }, { id: 2, to: 2 }] })
  await act(2, {}, { sent: [{ id: 3, to: 1, replyTo: 0 }] })
  await act(1, {}, { sent: [{ id: 4, to: 3 }] })
  return run
}

const requests = (run: Run): string =>
  run.transcript.slice(6).map(({ step }) => Object.values(step).join(" ")).join(", ")

test.for(
  [
    ["datagrams", [1, 2, 3, 4], true, false],
    ["connections", [1, 3, 4], false, true],
    ["calls", [1, 2, 3, 4], false, false]
  ] as const
)(
  "the transport %s has only the reordering, duplicates and cuts that it allows",
  async ([transport, ids, doubles, cuts]) => {
    const run = await busy(transport)
    expect(run.deliverable.map(({ id }) => id)).toEqual(ids)
    expect(run.inFlight.filter(({ id, to }) => run.allows({ op: "deliver", server: to, id }))).toEqual(run.deliverable)
    expect(await run.deliver(run.inFlight[0]!, true)).toBe(doubles)
    expect(run.inFlight).toHaveLength(4)
    expect(await run.cut(1, 2)).toBe(cuts)
  }
)

test.for(
  [
    ["datagrams", "lose 2 3"],
    ["connections", "lose 1 1, lose 1 2, lose 2 3, cut 2 1, cut 1 2"],
    ["calls", "lose 1 3"]
  ] as const
)("the loss of a reply on %s is: %s", async ([transport, expected]) => {
  const run = await busy(transport)
  await run.lose(run.inFlight[2]!)
  expect(requests(run)).toBe(expected)
})

test.for(
  [
    ["datagrams", "start 2"],
    ["connections", "lose 1 1, lose 1 2, lose 2 3, cut 1 2, cut 3 2, start 2"],
    ["calls", "start 2, lose 1 1, lose 1 2, lose 1 3"]
  ] as const
)("a restart on %s is: %s", async ([transport, expected]) => {
  const run = await busy(transport)
  await run.restart(2)
  expect(requests(run)).toBe(expected)
  expect(run.steps.slice(3)).toEqual([{ op: "start", server: 2 }])
})

test("invalid steps are not sent to the adapter", async () => {
  const run = await busy("datagrams")
  await run.deliver(run.inFlight[0]!)
  await run.propose(1)
  for (
    const step of [
      { op: "deliver", server: 2, id: 1 },
      { op: "deliver", server: 3, id: 2 },
      { op: "lose", server: 2, id: 2 },
      { op: "propose", server: 2, value: 1 },
      { op: "tick", server: 4, ms: 1 },
      { op: "tick", server: 1, ms: -1 }
    ] as const
  ) expect(await run.do(step)).toBe(false)
  expect(requests(run)).toBe("deliver 2 1, propose 1 1")
})

test("an id that is used twice, and a flood of messages, are failures of the adapter", async () => {
  const { act, run } = await puppet()
  await act(1, {}, { sent: [{ id: 1, to: 2 }] })
  await run.deliver(run.inFlight[0]!)
  await expect(act(1, {}, { sent: [{ id: 1, to: 2 }] })).rejects.toThrow("two messages have the id 1")
  const sent = Array.from({ length: 100_001 }, (_, n) => ({ id: n + 2, to: 2 }))
  await expect(act(1, {}, { sent })).rejects.toMatchObject({ failure: "flooded" })
})
