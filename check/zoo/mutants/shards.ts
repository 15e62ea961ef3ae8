/** Mutants of shard migration: which group serves when, which state migrates, and how shards are assigned. */
import type { Mutant } from "./Mutant.ts"

const group = "src/shards/Group.ts"
const pieces = "src/shards/MigrationChunks.ts"
const changes = "src/shards/ShardDiff.ts"
const world = "check/models/shards/ShardedKV.ts"
/** Where servers run what groups amount to. */
const executions = "check/models/shards/Executions.ts"
const configs = "src/shards/Configs.ts"
const controller = "src/shards/Controller.ts"
const identity = "src/shards/GroupIdentity.ts"
const specIdentity = "spec/GroupIdentity.tla"
const specGroup = "spec/Group.tla"
const specConfigs = "spec/Configs.tla"
const specController = "spec/Controller.tla"
const specWorld = "spec/ShardedKV.tla"

/** A request for a shard that the group hasn't got. */
const refused = {
  file: group,
  from: `if (content === undefined || !serves(g, i, entry.shard)) return Done(g, [{ status: "WRONG_GROUP" }])`
}
const specRefused = { file: specGroup, from: `IF ~ serves(g, i, s) THEN Done(g, {[status |-> "WRONG_GROUP"]})` }

/** What is installed when a shard is whole. */
const installed = { file: group, from: "Table.set(g.shards, s, content)" }
const specInstalled = { file: specGroup, from: "!.shards = with(@, s, content)" }

/** When the next configuration has its turn. */
const turn = { file: group, from: "if (config.num !== g.config.num + 1 || awaited(g, i).length > 0)" }
const specTurn = { file: specGroup, from: "config.num # g.config.num + 1 \\/ awaited(g, i) # {}" }

/** Which copies are late. */
const late = { file: group, from: "num < g.config.num || (num === g.config.num && !awaits(g, i, s))" }
const specLate = { file: specGroup, from: "num < g.config.num \\/ (num = g.config.num /\\ s \\notin awaited(g, i))" }

/** When the served reply reports an arrival. */
const reported = { file: group, from: "if (hasArrived(g, i, shard, num))" }
const specReported = { file: specGroup, from: "IF hasArrived(g, i, inquiry.shard, inquiry.num)" }

/** Which pieces are of use. */
const wanted = { file: group, from: "if (copy !== before.copy || offset !== before.pieces)" }
const specWanted = { file: specGroup, from: "IF piece.copy # before.copy \\/ piece.offset # before.pieces" }

export const shardsMutants: ReadonlyArray<Mutant> = [
  {
    id: "G01",
    rule: "SKV.AtApply",
    title: "shard ownership is checked when a command is proposed instead of when it is applied",
    edits: [{
      ...refused,
      to: `if (content === undefined || !serves(g, i, entry.shard)) {
    const n = g.leaving.findIndex(({ shard }) => shard === entry.shard)
    const l = g.leaving[n]
    if (l === undefined) return Done(g, [{ status: "WRONG_GROUP" }])
    const late = applyAdvanced(storeMachine, Advance(l.content.kv, entry.time), 1, entry)
    return Done({ ...g, leaving: g.leaving.with(n, { ...l, content: { ...l.content, kv: late.kv } }) }, [late.reply])
  }`
    }],
    spec: [{
      ...specRefused,
      to: `IF ~ serves(g, i, s) THEN
       LET old == {l \\in g.leaving : l.shard = s}
           l0 == CHOOSE l \\in old : TRUE
           late == apply(l0.content.kv, 1, entry)
       IN IF old = {} THEN Done(g, {[status |-> "WRONG_GROUP"]})
          ELSE Done([g EXCEPT !.leaving = (@ \\ {l0}) \\cup {[l0 EXCEPT !.content.kv = late.kv]}], {late.reply})`
    }],
    expected: [{ model: "shards-move", name: "RefinesKV" }]
  },
  {
    id: "G02",
    rule: "SKV.AtApply",
    title: "each server of a group adopts a configuration when it learns of it, bypassing the log",
    edits: [{
      file: executions,
      from: "this.ask(reconfiguration(config), 0)",
      to: `const value = this.#machine.encode(reconfiguration(config), 0, this.state)
    const hears = (server: Server) => this.#machine.apply(server.state, 0, { type: "command", term: 1, value }).state
    for (const server of this.#servers) if (this.#random.percent(90)) server.state = hears(server)`
    }],
    expected: []
  },
  {
    id: "G03",
    rule: "SKV.OneByOne",
    title: "a group skips configurations and adopts the latest one",
    edits: [{ ...turn, to: "if (config.num <= g.config.num || awaited(g, i).length > 0)" }],
    spec: [{ ...specTurn, to: "config.num <= g.config.num \\/ awaited(g, i) # {}" }],
    expected: [{ model: "shards-there-and-back", name: "RefinesKV" }]
  },
  {
    id: "G03b",
    rule: "SKV.OneByOne",
    title: "a group applies the next configuration before its incoming shards have arrived",
    edits: [{ ...turn, to: "if (config.num !== g.config.num + 1)" }],
    spec: [{ ...specTurn, to: "config.num # g.config.num + 1" }],
    expected: [
      { model: "shards-there-and-back", name: "RefinesKV" },
      { model: "shards-there-and-back", name: "HasOnlyItsOwn" }
    ]
  },
  {
    id: "G04",
    rule: "SKV.Freeze",
    title: "a shard migrates without its sessions",
    edits: [{
      ...installed,
      to: "Table.set(g.shards, s, { ...content, kv: { ...content.kv, sessions: Table.empty } })"
    }],
    spec: [{ ...specInstalled, to: "!.shards = with(@, s, [content EXCEPT !.kv.sessions = NoTable])" }],
    expected: [{ model: "shards-move", name: "ExpireOnlyByTime" }]
  },
  {
    id: "G04b",
    rule: "SKV.Freeze",
    title: "sessions migrate without their cached replies",
    edits: [{
      ...installed,
      to: `Table.set(g.shards, s, {
      ...content,
      kv: {
        ...content.kv,
        sessions: Table.tableOf(
          Table.entries(content.kv.sessions).map(([id, session]) => [id, { ...session, replies: Table.empty }] as const),
          deadline
        )
      }
    })`
    }],
    spec: [{
      ...specInstalled,
      to:
        "!.shards = with(@, s, [content EXCEPT !.kv.sessions = [n \\in DOMAIN @ |-> [@[n] EXCEPT !.replies = NoTable]]])"
    }],
    expected: [{ model: "shards-move", name: "RefinesKV" }]
  },
  {
    id: "G05",
    rule: "SKV.Forget",
    title: "the source deletes a shard as soon as it has sent it",
    edits: [{ file: world, from: `m.type === "Arrived" ? Apply`, to: `m.type === "Offer" ? Apply` }],
    spec: [{ file: specWorld, from: `m.type = "Arrived" /\\ Apply`, to: `m.type = "Offer" /\\ Apply` }],
    expected: [{ model: "shards-move", name: "DeletedAfterArrival" }]
  },
  {
    id: "G05b",
    rule: "SKV.Reply",
    title: "the target acknowledges a shard that it has received but not installed",
    edits: [{ file: group, from: `return { status: "NOT_YET" }`, to: `return { status: "ARRIVED", shard, num }` }],
    spec: [{
      file: specGroup,
      from: `[status |-> "NOT_YET"]`,
      to: `[status |-> "ARRIVED", shard |-> inquiry.shard, num |-> inquiry.num]`
    }],
    expected: [{ model: "shards-move", name: "DeletedAfterArrival" }]
  },
  {
    id: "G05c",
    rule: "SKV.Forget",
    title: "the acknowledgement of a shard is not matched to its configuration number",
    edits: [{ file: group, from: "l.shard !== shard || l.num !== num", to: "l.shard !== shard" }],
    spec: [{ file: specGroup, from: "l.shard # shard \\/ l.num # num", to: "l.shard # shard" }],
    expected: [{ model: "shards-there-and-back", name: "DeletedAfterArrival" }]
  },
  {
    id: "G05d",
    rule: "SKV.Reply",
    title: "the target acknowledges a shard after its first chunk",
    edits: [{ ...reported, to: "if (hasArrived(g, i, shard, num) || arrivingIn(g, shard, copy).pieces > 0)" }],
    spec: [{ ...specReported, to: "IF hasArrived(g, i, inquiry.shard, inquiry.num) \\/ here.pieces > 0" }],
    expected: [{ model: "shards-move", name: "DeletedAfterArrival" }]
  },
  {
    id: "G05e",
    rule: "SKV.Reply",
    title: "the target answers an offer with an arrival as soon as it has applied the configuration",
    edits: [{ ...reported, to: "if (hasArrived(g, i, shard, num) || (!done && num === g.config.num))" }],
    spec: [{
      ...specReported,
      to: "IF hasArrived(g, i, inquiry.shard, inquiry.num) \\/ (~ inquiry.done /\\ inquiry.num = g.config.num)"
    }],
    expected: [{ model: "shards-move", name: "DeletedAfterArrival" }]
  },
  {
    id: "G06",
    rule: "SKV.InOrder",
    title: "the target accepts chunks in any order, and the last chunk completes the shard",
    edits: [{ ...wanted, to: "if (copy !== before.copy)" }],
    spec: [{ ...specWanted, to: "IF piece.copy # before.copy" }],
    expected: [{ model: "shards-move", name: "RefinesKV" }]
  },
  {
    id: "G07",
    rule: "SKV.InstallOnce",
    title: "a late duplicate of a shard is installed again",
    edits: [{ ...late, to: "num < g.config.num" }],
    spec: [{ ...specLate, to: "num < g.config.num" }],
    expected: [{ model: "shards-move", name: "RefinesKV" }]
  },
  {
    id: "G07b",
    rule: "SKV.InstallOnce",
    title: "the target installs a shard that was sent for an earlier configuration",
    edits: [{ ...late, to: "num <= g.config.num && !awaited(g, i).includes(s)" }],
    spec: [{ ...specLate, to: "num <= g.config.num /\\ s \\notin awaited(g, i)" }],
    expected: [{ model: "shards-there-and-back", name: "RefinesKV" }]
  },
  {
    id: "G08",
    rule: "SKV.Freeze",
    title: "a group serves a shard before it has arrived",
    edits: [{
      file: group,
      from: "if (holderOf(g.config, s) === null)",
      to: "if (Table.get(g.shards, s) === undefined)"
    }],
    spec: [{
      file: specGroup,
      from: "new == {s \\in shardsOf(config.holder, i) : g.config.holder[s] = Nil}",
      to: "new == shardsOf(config.holder, i) \\ DOMAIN g.shards"
    }],
    expected: [{ model: "shards-move", name: "OneServes" }]
  },
  {
    id: "G09",
    rule: "SKV.Freeze",
    title: "the source sends the final copy of a shard before it stops serving it",
    edits: [{
      file: world,
      from: "...Handing(bounds, group, i, w.terms[i - 1]!)]",
      to: `...Handing(bounds, group, i, w.terms[i - 1]!), ...(bounds.plan[group.config.num] ?? []).flatMap((config) =>
    Handing(bounds, { ...group, leaving: departuresOf({ ...group, leaving: [] }, i, config) }, i, w.terms[i - 1]!)
  )]`
    }],
    spec: [{
      file: specWorld,
      from: "cup Handing(group, i, terms[i])",
      to: `cup Handing(group, i, terms[i])
       \\cup LET n == group.config.num + 1
            IN IF n \\notin DOMAIN Plan THEN {} ELSE
               UNION {Handing([group EXCEPT !.leaving = departuresOf([group EXCEPT !.leaving = {}], i, next)], i, terms[i]) : next \\in Plan[n]}`
    }],
    expected: [{ model: "shards-move", name: "OneServes" }]
  },
  {
    id: "G20",
    rule: "SKV.Look",
    title: "the source serves reads of a shard that has migrated",
    edits: [{
      file: group,
      from: "Table.get(g.shards, s)!.kv : undefined",
      to: "Table.get(g.shards, s)!.kv : g.leaving.find((l) => l.shard === s)?.content.kv"
    }],
    spec: [{
      file: specGroup,
      from: "THEN {g.shards[s].kv} ELSE {}",
      to: "THEN {g.shards[s].kv} ELSE {l.content.kv : l \\in {l \\in g.leaving : l.shard = s}}"
    }],
    expected: [{ model: "shards-move", name: "LooksAreFresh" }]
  },
  {
    id: "G21",
    rule: "SKV.Owner",
    title: "a group is identified by its number alone, so an empty restart replays the configurations from 1",
    edits: [{ file: identity, from: "!joins(g.config, config, i) || owner === identity", to: "true" }],
    spec: [{ file: specIdentity, from: "~ joins(g.config, config, i) \\/ owner = identity", to: "TRUE" }],
    expected: [{ model: "shards-recreate", name: "OneServes" }]
  },
  {
    id: "G22",
    rule: "SKV.Claim",
    title: "a later claim of a tenure replaces the first one",
    edits: [{ file: identity, from: "owner ?? identity", to: "identity" }],
    spec: [{ file: specIdentity, from: "IF owner = Nil THEN identity ELSE owner", to: "identity" }],
    expected: [{ model: "shards-recreate", name: "OneServes" }]
  },
  {
    id: "G23",
    rule: "SKV.Since",
    title: "a recreated group acknowledges a shard that was sent to its predecessor",
    edits: [{ file: identity, from: "since === 0 || num > since", to: "true" }],
    spec: [{ file: specIdentity, from: "since = 0 \\/ num > since", to: "TRUE" }],
    expected: [{ model: "shards-recreate-later", name: "DeletedAfterArrival" }]
  },
  {
    id: "G24",
    rule: "SKV.Skip",
    title: "a group keeps chunks that were copied ahead for a tenure that it skips",
    edits: [{ file: identity, from: "{ ...g, config, arriving: Table.empty }", to: "{ ...g, config }" }],
    spec: [{ file: specIdentity, from: "!.config = config, !.arriving = NoTable", to: "!.config = config" }],
    expected: [{ model: "shards-recreate-later", name: "HasOnlyItsOwn" }]
  },
  {
    id: "G09b",
    rule: "SKV.CopyAhead",
    title: "a leader marks a copy as complete while its group still serves the shard",
    edits: [{ file: pieces, from: "this.#isLast = frozen", to: "this.#isLast = true" }],
    expected: []
  },
  {
    id: "G12",
    rule: "SKV.Forget",
    title: "a snapshot omits the outgoing shards",
    edits: [{ file: "src/shards/Encoding.ts", from: "yield `${leaving.length} `", to: 'yield "0 "; return' }],
    expected: []
  },
  {
    id: "G12b",
    rule: "SKV.InOrder",
    title: "a snapshot keeps the chunk count of an incoming shard but not its data",
    edits: [{
      file: "src/shards/Encoding.ts",
      from: "contentText(`${s} ${copy} ${pieces}`, content)",
      to: "contentText(`${s} ${copy} ${pieces}`, { ...content, kv: { ...content.kv, data: Table.empty } })"
    }],
    expected: []
  },
  {
    id: "G13",
    rule: "SKV.Freeze",
    title: "a group sends shards only after its own have arrived, so an exchange deadlocks",
    edits: [
      { file: world, from: "  departuresOf,\n", to: "  awaited,\n  departuresOf,\n" },
      {
        file: world,
        from: "...Handing(bounds, group, i, w.terms[i - 1]!)",
        to: "...(awaited(group, i).length === 0 ? Handing(bounds, group, i, w.terms[i - 1]!) : [])"
      }
    ],
    spec: [{
      file: specWorld,
      from: "cup Handing(group, i, terms[i])",
      to: "cup IF awaited(group, i) = {} THEN Handing(group, i, terms[i]) ELSE {}"
    }],
    expected: [{ model: "shards-exchange", name: "EndsSettled" }]
  },
  {
    id: "G13b",
    rule: "SKV.OneByOne",
    title: "a group waits for its outgoing shards, and acknowledges incoming ones only in the next configuration",
    edits: [
      { ...turn, to: "if (config.num !== g.config.num + 1 || awaited(g, i).length > 0 || g.leaving.length > 0)" },
      { ...reported, to: "if (num < g.config.num)" }
    ],
    spec: [
      { ...specTurn, to: "config.num # g.config.num + 1 \\/ awaited(g, i) # {} \\/ g.leaving # {}" },
      { ...specReported, to: "IF inquiry.num < g.config.num" }
    ],
    expected: [{ model: "shards-exchange-back", name: "EndsSettled" }]
  },
  {
    id: "G13c",
    rule: "SKV.OneByOne",
    title: "the next configuration waits for outgoing shards, so a dead target blocks unrelated migrations",
    edits: [{
      ...turn,
      to: "if (config.num !== g.config.num + 1 || awaited(g, i).length > 0 || g.leaving.length > 0)"
    }],
    spec: [{ ...specTurn, to: "config.num # g.config.num + 1 \\/ awaited(g, i) # {} \\/ g.leaving # {}" }],
    expected: [{ model: "shards-down", name: "EndsSettled" }]
  },
  {
    id: "G15",
    rule: "SKV.WrongGroup",
    title: "a WRONG_GROUP reply is cached in the session and migrates with the shard",
    edits: [{
      ...refused,
      to: `if (content === undefined || !serves(g, i, entry.shard)) {
    const { request } = entry
    return Done({
      ...g,
      leaving: g.leaving.map((l) => {
        const session = request.type === "open" ? undefined : Table.get(l.content.kv.sessions, request.session)
        if (l.shard !== entry.shard || request.type === "open" || session === undefined) return l
        if (Table.get(session.replies, request.seq) !== undefined) return l
        const replies = Table.set(session.replies, request.seq, null, request.seq)
        const sessions = Table.set(l.content.kv.sessions, request.session, { ...session, replies }, deadline(session))
        return { ...l, content: { ...l.content, kv: { ...l.content.kv, sessions } } }
      })
    }, [])
  }`
    }],
    spec: [{
      ...specRefused,
      to: `IF ~ serves(g, i, s) THEN
       Done([g EXCEPT !.leaving = {IF l.shard # s \\/ entry.request.seq \\in DOMAIN l.content.kv.sessions[entry.request.session].replies THEN l ELSE
               [l EXCEPT !.content.kv.sessions[entry.request.session].replies = with(@, entry.request.seq, Nil)] : l \\in @}], {})`
    }],
    expected: [{ model: "shards-move", name: "RefinesKV" }]
  },
  {
    id: "G16",
    rule: "SKV.Freeze",
    title: "session ids restart when a shard migrates",
    edits: [{ ...installed, to: "Table.set(g.shards, s, { ...content, opened: content.kv.restored?.epoch ?? 0 })" }],
    spec: [{ ...specInstalled, to: "!.shards = with(@, s, [content EXCEPT !.opened = content.kv.restored.epoch])" }],
    expected: [{ model: "shards-open", name: "RefinesKV" }]
  },
  {
    id: "G17",
    rule: "SKV.NewCopy",
    title: "the target applies the changes since one leader's copy to another leader's copy",
    edits: [
      { ...wanted, to: "if (offset !== before.pieces)" },
      { file: group, from: "|| copy > here.copy ?", to: "?" }
    ],
    spec: [
      { ...specWanted, to: "IF piece.offset # before.pieces" },
      { file: specGroup, from: "IF copy > here.copy THEN nothing ELSE here", to: "here" }
    ],
    expected: [{ model: "shards-ahead-leaders", name: "RefinesKV" }]
  },
  {
    id: "G17b",
    rule: "SKV.NewCopy",
    title: "a new leader resumes its predecessor's copy of a shard instead of restarting it",
    edits: [{
      file: group,
      from: "copy > here.copy ? { copy, pieces: 0, content: InitShard } : here",
      to: "copy > here.copy ? { pieces: 0, content: InitShard, ...here, copy } : here"
    }],
    spec: [{
      file: specGroup,
      from: "IF copy > here.copy THEN nothing ELSE here",
      to: "[here EXCEPT !.copy = Max({copy, @})]"
    }],
    expected: [{ model: "shards-ahead-leaders", name: "RefinesKV" }]
  },
  {
    id: "G18",
    rule: "SKV.CopyAhead",
    title: "a migration omits the keys that were deleted after the shard was copied ahead",
    edits: [{
      file: changes,
      from: "values = Table.set(values, key, value ?? null)",
      to: "if (value !== undefined) values = Table.set(values, key, value)"
    }],
    spec: [{
      file: specGroup,
      from: "{key \\in Key : before.kv.data[key] # after.kv.data[key]}",
      to: "{key \\in Key : after.kv.data[key] \\notin {Nil, before.kv.data[key]}}"
    }],
    expected: [{ model: "shards-ahead", name: "RefinesKV" }]
  },
  {
    id: "G19",
    rule: "SKV.CopyAhead",
    title: "a group serves a shard that was copied ahead without waiting for the final changes",
    edits: [{
      file: group,
      from: "return Done({ config, shards, arriving: g.arriving, leaving }, [])",
      to: `for (const s of shardsOf(config.holder, i)) {
    const here = Table.get(g.arriving, s)
    if (here !== undefined) shards = Table.set(shards, s, here.content)
  }
  return Done({ config, shards, arriving: Table.empty, leaving }, [])`
    }],
    spec: [
      {
        file: specGroup,
        from: "[s \\in (DOMAIN g.shards \\ gone) \\cup new |-> IF s \\in new THEN InitShard ELSE g.shards[s]]",
        to:
          "[s \\in (DOMAIN g.shards \\ gone) \\cup new \\cup DOMAIN g.arriving |-> IF s \\in new THEN InitShard ELSE IF s \\in DOMAIN g.arriving THEN g.arriving[s].content ELSE g.shards[s]]"
      },
      { file: specGroup, from: "arriving |-> g.arriving,", to: "arriving |-> NoTable," }
    ],
    expected: [{ model: "shards-ahead", name: "OneServes" }]
  },
  {
    id: "H07",
    rule: "SKV.OneByOne",
    title: "the controller returns its latest configuration under a number that does not exist yet",
    edits: [
      {
        file: world,
        from: "? plan[n - 1] ?? [] : []",
        to:
          "? [...plan[n - 1] ?? [], ...n > plan.length ? [] : configs.slice(-1).map((latest) => ({ ...latest, num: n }))] : []"
      },
      {
        file: world,
        from: "Learn(next, n + 1, config)",
        to: "bounds.plan[n]!.includes(config) ? Learn(next, n + 1, config) : next"
      }
    ],
    spec: [
      {
        file: specWorld,
        from: "THEN Plan[n] ELSE {}",
        to: "THEN Plan[n] \\cup {[configs[m] EXCEPT !.num = n] : m \\in {n - 1} \\ {0}} ELSE {}"
      },
      {
        file: specWorld,
        from: "configs' = IF n \\in DOMAIN configs THEN configs",
        to: "configs' = IF n \\in DOMAIN configs \\/ config \\notin Plan[n] THEN configs"
      }
    ],
    expected: [{ model: "shards-there-and-back", name: "DeletedAfterArrival" }]
  },
  {
    id: "H02",
    rule: "SC.OneWinner",
    title: "the controller writes the next configuration without a compare-and-swap",
    edits: [{ file: controller, from: `op: "cas", key, from: null, to:`, to: `op: "put", key, value:` }],
    spec: [{
      file: specController,
      from: `op |-> "cas", key |-> key, from |-> Nil, to |-> next`,
      to: `op |-> "put", key |-> key, value |-> next`
    }],
    expected: [{ model: "shards-controller", name: "RefinesReplicatedLog" }]
  },
  {
    id: "H02b",
    rule: "SC.OneWinner",
    title: "a configuration is stored with the number of its predecessor",
    edits: [{
      file: controller,
      from: "JSON.stringify(change(task.known, task.wish!))",
      to: "JSON.stringify({ ...change(task.known, task.wish!), num: task.known.num })"
    }],
    spec: [{ file: specController, from: "to |-> next]", to: "to |-> [next EXCEPT !.num = task.known.num]]" }],
    expected: [{ model: "shards-controller", name: "NumberedInOrder" }]
  },
  {
    id: "H02c",
    rule: "SC.OneWinner",
    title: "a change that lost the race is reported as done",
    edits: [{ file: controller, from: "event.response === false ?", to: "false ?" }],
    spec: [{ file: specController, from: "IF event.response = FALSE THEN", to: "IF FALSE THEN" }],
    expected: [{ model: "shards-controller", name: "OutcomesAreTrue" }]
  },
  {
    id: "H03",
    rule: "SC.Once",
    title: "an admin request starts over after the reply to its write is lost",
    edits: [{ file: controller, from: `? "unknown" : "notDone"`, to: `? "read" : "notDone"` }],
    spec: [{ file: specController, from: `THEN "unknown" ELSE`, to: `THEN "read" ELSE` }],
    expected: [{ model: "shards-controller", name: "OnceEach" }]
  },
  {
    id: "H03b",
    rule: "SC.Once",
    title: "a write that timed out is reported as not done",
    edits: [{ file: controller, from: `? "unknown" : "notDone"`, to: `? "notDone" : "notDone"` }],
    spec: [{ file: specController, from: `THEN "unknown" ELSE`, to: `THEN "notDone" ELSE` }],
    expected: [{ model: "shards-controller", name: "OutcomesAreTrue" }]
  },
  {
    id: "H06",
    rule: "SC.Latest",
    title: "an admin request is decided on the server's cached configuration",
    edits: [{ file: controller, from: "if (event.response !== null)", to: "if (known.num < 0)" }],
    spec: [{ file: specController, from: "ELSE IF event.response # Nil THEN", to: "ELSE IF FALSE THEN" }],
    expected: [{ model: "shards-controller", name: "OutcomesAreFresh" }]
  },
  {
    id: "H04",
    rule: "SC.Minimal",
    title: "rebalancing reassigns all shards from scratch",
    edits: [{ file: configs, from: "slice(0, quota)", to: "slice(0, 0)" }],
    spec: [{
      file: specConfigs,
      from:
        "{s \\in shardsOf(holder, g) : Cardinality({t \\in shardsOf(holder, g) : t < s}) < quota(holder, groups, g)}",
      to: "{}"
    }],
    expected: [{ model: "shards-controller", name: "EvenWithFewestMoves" }]
  },
  {
    id: "H04b",
    rule: "SC.Minimal",
    title: "rebalancing gives the remaining shards to the lowest group numbers, and so moves too many",
    edits: [{ file: configs, from: "had.get(h)!.length - had.get(g)!.length || g - h", to: "g - h" }],
    spec: [{
      file: specConfigs,
      from: `{h \\in groups : \\/ sizeOf(holder, h) > sizeOf(holder, g)
                                \\/ sizeOf(holder, h) = sizeOf(holder, g) /\\ h < g}`,
      to: "{h \\in groups : h < g}"
    }],
    expected: [{ model: "shards-controller", name: "EvenWithFewestMoves" }]
  },
  {
    id: "H05",
    rule: "SC.LastHolder",
    title: "a group that leaves keeps its shards",
    edits: [{
      file: configs,
      from: "following(config, rest, Rebalance(config.holder, rest))",
      to: "following(config, rest, config.holder)"
    }],
    spec: [{
      file: specConfigs,
      from: "config.groups \\ groups, Rebalance(config.holder, config.groups \\ groups))",
      to: "config.groups \\ groups, config.holder)"
    }],
    expected: [{ model: "shards-controller", name: "NoDeadHolder" }]
  }
]
