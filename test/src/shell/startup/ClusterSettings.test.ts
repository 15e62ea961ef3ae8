// Goal: servers that would count different majorities refuse each other, and a group can be added while the other
// groups serve. Method: the fields that servers with different cluster files compare in their handshake.
import * as Result from "effect/Result"
import { expect, test } from "vitest"
import { agreementOf, differences, shardedAgreementOf } from "../../../../src/shell/ClusterSettings.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { readConfiguration } from "../../../../src/shell/Configuration.ts"
import { shardingOf } from "../../../../src/shell/Sharding.ts"
import type { ShardingFields } from "../../../../src/shell/Sharding.ts"
import { planStart } from "../../../../src/shell/startup/StartPlan.ts"

const configuration = Result.getOrThrow(readConfiguration({
  servers: ["s1", "s2", "s3", "s4"],
  electionTimeout: { min: 300, max: 600 },
  heartbeatInterval: 60,
  maxRaftStateBytes: -1,
  settings: servedSettings
}))

const of = (id: string, fields: ShardingFields) =>
  Result.getOrThrow(planStart({ file: { configuration, sharing: shardingOf(fields) }, id }, new Map())).agreement
const before = { groups: { 1: ["s1", "s2"] } }

test.each<readonly [string, ShardingFields, ReadonlyArray<string>]>([
  ["a new group", { groups: { 1: ["s1", "s2"], 2: ["s3", "s4"] } }, []],
  ["a new group that one of them is in", { groups: { 1: ["s1", "s2"], 2: ["s2", "s4"] } }, []],
  ["another member of a group that both are in", { groups: { 1: ["s1", "s2", "s3"] }, controller: ["s1", "s2"] }, [
    "groups.1"
  ]],
  ["another controller", { ...before, controller: ["s1"] }, ["controller"]],
  ["another number of shards", { ...before, shards: 11 }, ["shards"]],
  ["hash tags", { ...before, hashTags: true }, ["shards"]]
])("the handshake names the fields that conflict, if any, after this change: %s", (_, after, fields) => {
  expect(differences(of("s1", before), of("s2", after)).map(({ field }) => field)).toEqual(fields)
})

test("an unsharded server refuses a sharded one, and names the difference", () => {
  expect(differences(agreementOf(configuration), of("s2", before))).toEqual([
    { field: "servers", theirs: "in groups", ourField: "servers", ours: configuration.servers }
  ])
})

test("a server offers the voters under which a group's log began, whatever its file lists", () => {
  const edited = { groups: { 1: ["s1", "s2", "s3"] }, controller: ["s1", "s2"] }
  const kept = shardedAgreementOf(configuration, shardingOf(edited), "s1", new Map([["1", ["s1", "s2"]]]))
  expect(differences(kept, of("s2", before))).toEqual([])
  expect(differences(kept, of("s3", edited)).map(({ field }) => field)).toEqual(["groups.1"])
})
