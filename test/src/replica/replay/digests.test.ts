// Goal: a replay must reach the state of the latest recorded digest. Method: the guard's machine applies a short log.
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { expect, it } from "vitest"
import { completed } from "../../../../src/raft/Machine.ts"
import { figure2, InitServer, replaceAfter } from "../../../../src/raft/Server.ts"
import type { Entry } from "../../../../src/raft/Server.ts"
import { programOf } from "../../../../src/replica/machine/descriptions.ts"
import type { Hosted, HostedRequest } from "../../../../src/replica/machine/Hosted.ts"
import type { AnyMachine } from "../../../../src/replica/machine/StateMachine.ts"
import { replayGuard, verifyReplay } from "../../../../src/replica/replay/replayGuard.ts"
import { stateCodec } from "../../../../src/replica/state/stateCodec.ts"
import type { OutlinedDigest } from "../../../../src/shell/digests/Outline.ts"
import type { Durable } from "../../../../src/shell/Storage.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { book, v1, v2 } from "../versions/seats.ts"

const replay = async (next: AnyMachine, omitted: ReadonlyArray<string> = []): Promise<number> => {
  const directory = temporaryDirectory()
  const { machine } = replayGuard(v1, directory)
  const requests: ReadonlyArray<HostedRequest> = [
    { type: "begin", program: programOf(v1), initial: [...stateCodec(v1.state).parts(v1.initial)] },
    { type: "open", timeout: 1000 },
    { type: "command", session: 2, seq: 1, first: 1, operation: JSON.stringify(book("1A")) }
  ]
  const entries = requests.map((request): Entry => ({
    term: 1,
    type: "command",
    value: machine.encode(request, 0, machine.init)
  }))
  const state = entries.reduce((before, entry, n) => machine.apply(before, n + 1, entry).state, machine.init)
  const { of, onHashed, outlineOf } = machine.digest as Required<OutlinedDigest<Hosted<unknown>>>
  onHashed({ index: 3, outline: outlineOf(state), omitted, digest: completed(of(state, omitted)) })
  await Promise.resolve()
  const found = { log: replaceAfter(InitServer("s1", ["s1"], figure2).log, 0, entries) } as Durable
  return (await Effect.runPromise(verifyReplay(next, directory, found))).index
}

/** The results stay, so only the digest can tell. */
const forgetful = (machine: AnyMachine): AnyMachine => ({ ...machine, apply: (state) => [state, 1] })

it.each<[string, AnyMachine, ReadonlyArray<string>]>([
  ["in one version", v1, []],
  ["in a higher version", { ...v1, version: 2, oldestVersion: 1, result: Schema.Int }, []],
  ["with a new field that the comparison left out", v2, [".booked", "program"]]
])("another state is refused %s, and the same state is not", async (_, machine, omitted) => {
  expect(await replay(machine, omitted)).toBe(3)
  await expect(replay(forgetful(machine), omitted)).rejects.toThrow("the log up to entry 3 now has another outcome")
})

it("a digest of other fields refuses nothing", async () => expect(await replay(v2)).toBe(3))
