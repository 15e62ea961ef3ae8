// Goal: each rule of group identity, and its entries and snapshots. Method: small examples.
import { describe, expect, it } from "vitest"
import * as Table from "../../../src/kv/Table.ts"
import type { Config } from "../../../src/shards/Configs.ts"
import { InitGroup, InitShard } from "../../../src/shards/Group.ts"
import type { Piece } from "../../../src/shards/Group.ts"
import { Claim, MayTake, Skip } from "../../../src/shards/GroupIdentity.ts"
import { groupMachine } from "../../../src/shards/Machine.ts"
import type { GroupCommand, GroupState } from "../../../src/shards/Machine.ts"

const joined: Config = { num: 1, groups: [1, 2], holder: [1, 2] }
const left: Config = { num: 2, groups: [2], holder: [2, 2] }
const empty = InitGroup(2)
const machine = groupMachine(1, 2)

const entryOf = (state: GroupState, command: GroupCommand) =>
  ({ type: "command", term: 1, value: machine.encode(command, 0, state) }) as const

const after = (first: GroupState, ...commands: ReadonlyArray<GroupCommand>): GroupState =>
  commands.reduce((state, command) => machine.apply(state, 1, entryOf(state, command)).state, first)

const identify: GroupCommand = { type: "identify", id: 7, inherited: false }
const skip: GroupCommand = { type: "skip", config: left }

const install = (num: number): GroupCommand => {
  const change = { opened: 0, time: 0, values: Table.tableOf([["k", "v"]]), sessions: Table.empty }
  return { type: "install", piece: { shard: 1, num, copy: 1, offset: 0, done: false, change } satisfies Piece }
}

describe("rules", () => {
  it("SKV.Claim: the first claim wins", () => {
    expect([Claim(null, 7), Claim(7, 8)]).toEqual([7, 7])
  })

  it("SKV.Owner: only the owner enters a tenure, and other configurations need no owner", () => {
    expect([7, 8, null].map((owner) => MayTake(empty, 1, joined, owner, 7))).toEqual([true, false, false])
    expect(MayTake(empty, 3, joined, null, 7)).toBe(true)
    expect(MayTake({ ...empty, config: joined }, 2, left, null, 7)).toBe(true)
  })

  it("SKV.Skip: a log skips only forward and between tenures, and drops what was copied ahead", () => {
    const arriving = Table.tableOf([[1, { copy: 1, pieces: 1, content: InitShard }]])
    expect(Skip({ ...empty, arriving }, 1, left)).toEqual({ ...empty, config: left })
    const lastHolder: Config = { num: 2, groups: [], holder: [1, 1] }
    for (
      const [config, to] of [[joined, left], [empty.config, joined], [empty.config, lastHolder], [left, left]] as const
    ) {
      const group = { ...empty, config }
      expect(Skip(group, 1, to)).toBe(group)
    }
    expect(after(machine.init, identify, install(1), skip).bytes).toBe(0)
  })

  it("SKV.Since: a log does not answer for a migration to its predecessor", () => {
    const state = after(machine.init, identify, skip)
    const replyTo = (num: number) => machine.apply(state, 1, entryOf(state, install(num))).reply?.status
    expect([replyTo(1), replyTo(3)]).toEqual(["NOT_YET", "EXPECTS"])
  })
})

describe("the identity of a log", () => {
  it("is that of the first entry, and outlasts configurations and snapshots", () => {
    const next: GroupCommand = { type: "reconfigure", config: { ...left, num: 3 } }
    const state = after(machine.init, identify, { type: "identify", id: 8, inherited: true }, skip, next)
    expect([state.identity, state.config.num]).toEqual([{ id: 7, inherited: false, since: 2 }, 3])
    expect(machine.fromPieces([...machine.piecesOf(state, 4)])).toEqual(state)
  })

  it("is absent in a snapshot of eb4a7548, which it only extends", () => {
    const snapshot =
      "4 2 2 1 2 2 1 2 0 1 1 ledger 0 0 0 0 0 0 0 0 0 1 2 2 2 ledger 0 0 0 1 862 1 1 3 1 1:k 1:v 1 1 50 3 1 1 1 null "
    const state = machine.fromPieces([snapshot])
    expect([state.identity, state.config.num, Table.get(state.leaving[0]!.content.kv.data, "k")]).toEqual([
      undefined,
      2,
      "v"
    ])
    expect([...machine.piecesOf(after(state, identify), 1000)].join("")).toBe(`${snapshot}identity 7 0 0 `)
  })

  it("has entries that keep their stored encoding", () => {
    const entries = [identify, skip].map((command) => entryOf(machine.init, command))
    expect(entries.map(({ value }) => value)).toEqual(["****identify 7 0 ", "****skip 2 1 2 2 2 2 "])
  })
})

describe("Skip", () => {
  it("is refused if the group's own configuration names the group", () => {
    const group = { ...empty, config: joined }
    expect(Skip(group, 1, left)).toBe(group)
    expect(Skip(group, 3, left).config).toBe(left)
  })

  it("is refused if the new configuration names the group", () => {
    expect(Skip(empty, 1, joined)).toBe(empty)
    expect(Skip(empty, 3, joined).config).toBe(joined)
  })
})
