// Goal: a start takes its voters from the directory, in each form in which a release has left them. Method: logs in
// memory, beside an identity file.
import * as Effect from "effect/Effect"
import * as Logger from "effect/Logger"
import { expect, test } from "vitest"
import { ForgetfulDisk } from "../../../../check/runs/simulation/disk/ForgetfulDisk.ts"
import { Configuration } from "../../../../src/raft/Server.ts"
import { writeIdentity } from "../../../../src/shell/identity/IdentityFile.ts"
import { planOrRefuse, readLog } from "../../../../src/shell/startup/storedLogs.ts"
import { layerMemory } from "../../../../src/shell/storage/Memory.ts"
import { defaultGroup } from "../../../../src/shell/Transport.ts"

const [one, two, listed] = [["s1"], ["s1", "s2"], ["s1", "s2", "s3"]]
const grown = Configuration([["s1", "s4"]], [], { s1: "here", s4: "there" })

const vote = { sequence: 1, currentTerm: 1, votedFor: "s1", log: { keep: 0, append: [] } }
const entry = { ...vote, log: { keep: 0, append: [{ term: 1, type: "noop", value: "" }] } }
const change = { ...vote, log: { keep: 0, append: [{ term: 1, type: "configuration", value: JSON.stringify(grown) }] } }
const snapshot = (named: object) => ({
  ...vote,
  log: { keep: 5, append: [] },
  snapshot: { lastIncludedIndex: 5, lastIncludedTerm: 1, data: [], ...named }
})

test.each([
  ["a vote without an entry ignores the record", vote, { origin: two }, [listed, false, [listed]]],
  ["an entry keeps the record", entry, { origin: two }, [two, true, [two]]],
  ["a record that equals the file needs no warning", entry, { origin: listed }, [listed, false, [listed]]],
  ["an entry of 0.9.2 has only the file", entry, {}, [listed, false, [listed]]],
  ["a snapshot of 0.9.2 has its own list", snapshot({ members: two }), {}, [two, true, [two]]],
  ["a machine of 0.9.2 that began alone stays alone", entry, { beganAlone: true }, [one, true, [listed]]],
  ["a copy of a single server may be outdated, so the file's servers confirm it", entry, { origin: one }, [one, true, [
    listed
  ]]],
  ["a configuration decides who confirms", change, { origin: one }, [one, false, grown.voters]],
  ["so does one in a snapshot", snapshot({ members: ["s1", "s4"], configuration: grown }), {}, [
    listed,
    false,
    grown.voters
  ]]
])("%s", async (_, record, owner, expected) => {
  const directory = { disk: new ForgetfulDisk(), fileName: () => Effect.succeed("its own") }
  let warns = false
  const found = await Effect.gen(function*() {
    yield* writeIdentity(directory.disk, directory.fileName, { cluster: "c", id: "s1", ...owner })
    const logs = new Map([[defaultGroup, yield* readLog(directory)]])
    const file = { configuration: { servers: listed, electionTimeout: {} } }
    const { confirmers, founders } = yield* planOrRefuse({ file, id: "s1" }, logs)
    return [founders.get(defaultGroup), warns, confirmers.voters]
  }).pipe(
    Effect.provide([layerMemory([record]), Logger.layer([Logger.make(() => warns = true)])]),
    Effect.runPromise
  )
  expect(found).toEqual(expected)
})
