import { describe, expect, it } from "vitest"
import type { ModelMoment } from "../../../check/models/scenarios/runner/Stepper.ts"
import { lockStateOf } from "../../../check/playground/page/layers/lockState.ts"
import type { LockState } from "../../../check/playground/page/layers/lockState.ts"
import { paragraphsOf } from "./paragraphs.ts"

const statesOf = (id: string): ReadonlyArray<LockState> =>
  paragraphsOf<ModelMoment>(id).map(({ engine, m }) => lockStateOf(engine, m))

describe("the lesson on a paused lock holder", () => {
  const states = statesOf("15a-paused-lock-holder")

  it("lets the lock expire during Anna's pause, while she keeps her token", () => {
    expect(states[2]).toMatchObject({ lock: { holder: "Anna", token: 2, until: 10 }, hasExpired: false })
    expect(states[3]).toMatchObject({ lock: undefined, hasExpired: true, clients: [{ token: 2, pause: 12 }, {}] })
    expect(states[4]).toMatchObject({ lock: { holder: "Bob" }, clients: [{ token: 2 }, { token: 4, pause: 0 }] })
  })

  it("accepts Bob's write, and refuses Anna's", () => {
    expect(states[5]!.clients.map(({ write }) => write))
      .toEqual([undefined, { value: 2, token: 4, isAccepted: true }])
    expect(states[6]).toMatchObject({ counter: 2, clients: [{ write: { token: 2, isAccepted: false } }, {}] })
  })

  it("runs the rule Guarded: with a bug in it, Anna's write has no token and is accepted", () => {
    expect(statesOf("15b-lost-update").at(-1))
      .toMatchObject({ counter: 1, writes: 2, clients: [{ write: { token: undefined, isAccepted: true } }, {}] })
  })
})
