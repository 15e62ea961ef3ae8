// Goal: a start takes the right voters, confirmers and agreement from every combination of file and directory.
// Method: a table of cluster files and stored logs, for the pure function that both kinds of server call.
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import { expect, test } from "vitest"
import { Configuration } from "../../../../src/raft/Server.ts"
import { clusterFrom } from "../../../../src/shell/ClusterFile.ts"
import { planStart } from "../../../../src/shell/startup/StartPlan.ts"
import { defaultGroup } from "../../../../src/shell/Transport.ts"

const [one, two, three] = [["s1"], ["s1", "s2"], ["s1", "s2", "s3"]]

const began = (origin, more = {}) => ({ directory: "data", hasData: true, hasEntries: true, origin, ...more })
const changedTo = (voters) => ({
  changed: { configuration: Configuration([voters], [], {}), point: { index: 5, term: 1 } }
})

const planOf = ({ fields = {}, id = "s1", joins = false, logs = {}, servers = three }) => {
  const addresses = servers.map((j, n) => [j, { peers: `127.0.0.1:${7001 + n}` }])
  const file = Effect.runSync(clusterFrom("file", { cluster: "c", servers: Object.fromEntries(addresses), ...fields }))
  return planStart({ file, id, joins }, new Map(Object.entries(logs)))
}

/** The plan, with only those fields of the agreement that list servers. */
const summaryOf = (start) => {
  const { agreement, confirmers, founders, ignoredEdits } = Result.getOrThrow(planOf(start))
  return {
    founders: Object.fromEntries(founders),
    confirmers: confirmers.voters,
    offers: Object.fromEntries(Object.entries(agreement).filter(([, value]) => Array.isArray(value))),
    warns: ignoredEdits.map(({ group }) => group)
  }
}

test.for([
  ["an empty directory takes the file's list", {}, [three, [three], three, false]],
  ["a log keeps its founders under a longer list", { log: began(two) }, [two, [two], two, true]],
  ["a log keeps its founders under a shorter list", { log: began(three), servers: one }, [three, [three], three, true]],
  ["a log without an origin takes the file's list", { log: began([]) }, [three, [three], three, false]],
  ["the file's servers confirm the log of one server", { log: began(one) }, [one, [three], one, true]],
  ["a configuration decides who confirms", { log: began(one, changedTo(two)) }, [one, [two], one, false]],
  ["an empty server that joins knows no voter", { id: "s3", joins: true }, [undefined, [], three, false]],
  ["an empty replaced disk knows no voter", { id: "s1.2" }, [undefined, [], three, false]],
  [
    "a server that has joined is confirmed by its log's voters",
    { id: "s2", joins: true, log: began(one, changedTo(two)) },
    [undefined, [two], three, false]
  ],
  [
    "the file's servers confirm an only voter that has joined",
    { id: "s2", joins: true, log: began(one, changedTo(["s2"])) },
    [undefined, [three], three, false]
  ],
  [
    "the file's servers confirm an only voter with a replaced disk",
    { id: "s1.2", servers: one, log: began(two, changedTo(["s1.2"])) },
    [undefined, [one], one, false]
  ]
])("without shards, %s", ([, { log, ...start }, [founders, confirmers, servers, warns]]) => {
  expect(summaryOf({ ...start, logs: log && { [defaultGroup]: log } })).toEqual({
    founders: { [defaultGroup]: founders },
    confirmers,
    offers: { servers },
    warns: warns ? [defaultGroup] : []
  })
})

const apart = { groups: { 1: two, 2: ["s3"] } }
const grown = { groups: { 1: three, 2: ["s3"] } }

test.for([
  [
    "an empty directory takes the lists of its own groups",
    { fields: apart },
    {
      founders: { 1: two, controller: two },
      confirmers: [two, two],
      offers: { "groups.1": two, controller: two },
      warns: []
    }
  ],
  [
    "a group keeps its founders",
    { fields: { ...grown, controller: one }, logs: { 1: began(two) } },
    {
      founders: { 1: two, controller: one },
      confirmers: [two, one],
      offers: { "groups.1": two, controller: one },
      warns: ["1"]
    }
  ],
  [
    "a new log of the default controller has the founders of the lowest group",
    { id: "s3", fields: grown, logs: { 1: began(two, changedTo(three)) } },
    {
      founders: { 1: two, 2: ["s3"], controller: two },
      confirmers: [three, ["s3"], three],
      offers: { "groups.1": two, "groups.2": ["s3"], controller: three },
      warns: []
    }
  ],
  [
    "a new log of a listed controller has that list",
    { id: "s3", fields: { ...grown, controller: three }, logs: { 1: began(two, changedTo(three)) } },
    {
      founders: { 1: two, 2: ["s3"], controller: three },
      confirmers: [three, ["s3"], three],
      offers: { "groups.1": two, "groups.2": ["s3"], controller: three },
      warns: []
    }
  ],
  [
    "a controller with a shard configuration keeps a server that the file drops",
    { id: "s3", fields: apart, logs: { controller: began(three, { shards: 10 }) } },
    {
      founders: { 2: ["s3"], controller: three },
      confirmers: [["s3"], three],
      offers: { "groups.2": ["s3"], controller: two },
      warns: ["controller"]
    }
  ],
  [
    "a server that joins offers no list that names it",
    { id: "s3", joins: true, fields: grown },
    { founders: {}, confirmers: [], offers: {}, warns: [] }
  ],
  [
    "a server that joins still compares a controller of other servers",
    { id: "s3", joins: true, fields: apart },
    { founders: {}, confirmers: [], offers: { controller: two }, warns: [] }
  ],
  [
    "the logs of groups that the server has left count for nothing",
    { id: "s3", fields: apart, logs: { controller: began(three), 1: began(three), 7: began(one, changedTo(three)) } },
    { founders: { 2: ["s3"] }, confirmers: [["s3"]], offers: { "groups.2": ["s3"], controller: two }, warns: [] }
  ]
])("with shards, %s", ([, start, expected]) => {
  expect(summaryOf(start)).toEqual(expected)
})

test("a log with another number of shards is refused, also that of a group which the file has dropped", () => {
  for (const group of ["1", "7", "controller"]) {
    expect(planOf({ fields: apart, logs: { [group]: began(two, { shards: 4 }) } })).toMatchObject({
      failure: { kind: "foreign", reason: expect.stringContaining(`"shards": 4, but the cluster file has 10`) }
    })
  }
})
