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

/** Which pieces are of use. */
const wanted = { file: group, from: "if (copy !== before.copy || offset !== before.pieces)" }
const specWanted = { file: specGroup, from: "IF piece.copy # before.copy \\/ piece.offset # before.pieces" }

export const shardsMutants: ReadonlyArray<Mutant> = [
  {
    id: "G01",
    rule: "SKV.AtApply",
    title: "ownership is checked when a command is proposed: applied after the configuration, it still finds the data",
    edits: [{
      ...refused,
      to: `if (content === undefined || !serves(g, i, entry.shard)) {
    const n = g.leaving.findIndex(({ shard }) => shard === entry.shard)
    const l = g.leaving[n]
    if (l === undefined) return Done(g, [{ status: "WRONG_GROUP" }])
    const late = apply(l.content.kv, 1, entry)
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
    title: "each server of a group takes the next configuration when it hears of it, not when the log has it",
    edits: [{
      file: executions,
      from: 'this.ask({ type: "reconfigure", config }, 0)',
      to: `const value = this.#machine.encode({ type: "reconfigure", config }, 0, this.state)
    const hears = (server: Server) => this.#machine.apply(server.state, 0, { type: "command", term: 1, value }).state
    for (const server of this.#servers) if (this.#random.percent(90)) server.state = hears(server)`
    }],
    expected: []
  },
  {
    id: "G03",
    rule: "SKV.OneByOne",
    title: "a group jumps to the latest configuration",
    edits: [{ ...turn, to: "if (config.num <= g.config.num || awaited(g, i).length > 0)" }],
    spec: [{ ...specTurn, to: "config.num <= g.config.num \\/ awaited(g, i) # {}" }],
    expected: [{ model: "shards-there-and-back", name: "RefinesKV" }]
  },
  {
    id: "G03b",
    rule: "SKV.OneByOne",
    title: "a group goes on to the next configuration while a shard is still under way to it",
    edits: [{ ...turn, to: "if (config.num !== g.config.num + 1)" }],
    spec: [{ ...specTurn, to: "config.num # g.config.num + 1" }],
    expected: [{ model: "shards-there-and-back", name: "RefinesKV" }, {
      model: "shards-there-and-back",
      name: "HasOnlyItsOwn"
    }]
  },
  {
    id: "G04",
    rule: "SKV.Freeze",
    title: "the map moves without its sessions",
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
    title: "sessions move without their answers",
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
    title: "the source deletes its copy once it has sent it",
    edits: [{ file: world, from: `m.type === "Arrived" ? Apply`, to: `m.type === "Offer" ? Apply` }],
    spec: [{ file: specWorld, from: `m.type = "Arrived" /\\ Apply`, to: `m.type = "Offer" /\\ Apply` }],
    expected: [{ model: "shards-move", name: "DeletedAfterArrival" }]
  },
  {
    id: "G05b",
    rule: "SKV.NotYet",
    title: "the target says that a shard has arrived when it has received it, not when its log has it",
    edits: [{
      file: group,
      from: "num > g.config.num) return Done(g, [])",
      to: "num > g.config.num) return Done(g, arrived)"
    }],
    spec: [{
      file: specGroup,
      from: "piece.num > g.config.num THEN Done(g, {})",
      to: "piece.num > g.config.num THEN Done(g, arrived)"
    }],
    expected: [{ model: "shards-move", name: "DeletedAfterArrival" }]
  },
  {
    id: "G05c",
    rule: "SKV.Forget",
    title: "the news that a shard has arrived names no configuration",
    edits: [{ file: group, from: "l.shard !== shard || l.num !== num", to: "l.shard !== shard" }],
    spec: [{ file: specGroup, from: "l.shard # shard \\/ l.num # num", to: "l.shard # shard" }],
    expected: [{ model: "shards-there-and-back", name: "DeletedAfterArrival" }]
  },
  {
    id: "G05d",
    rule: "SKV.InOrder",
    title: "the target says that a shard has arrived when its first piece has",
    edits: [{
      file: group,
      from: "pieces: before.pieces + 1, content }) }, [])",
      to: "pieces: before.pieces + 1, content }) }, arrived)"
    }],
    spec: [{
      file: specGroup,
      from: "!.pieces = @ + 1, !.content = content])], {})",
      to: "!.pieces = @ + 1, !.content = content])], arrived)"
    }],
    expected: [{ model: "shards-move", name: "DeletedAfterArrival" }]
  },
  {
    id: "G06",
    rule: "SKV.InOrder",
    title: "pieces are taken in any order, and the last one makes the shard whole",
    edits: [{ ...wanted, to: "if (copy !== before.copy)" }],
    spec: [{ ...specWanted, to: "IF piece.copy # before.copy" }],
    expected: [{ model: "shards-move", name: "RefinesKV" }]
  },
  {
    id: "G07",
    rule: "SKV.InstallOnce",
    title: "a late copy of a shard is installed again",
    edits: [{ ...late, to: "num < g.config.num" }],
    spec: [{ ...specLate, to: "num < g.config.num" }],
    expected: [{ model: "shards-move", name: "RefinesKV" }]
  },
  {
    id: "G07b",
    rule: "SKV.InstallOnce",
    title: "a copy of an earlier configuration is taken for the one awaited",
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
    title:
      "a group copies what it hands on before it stops serving it (and so does one that copies from a server that lags)",
    edits: [{
      file: world,
      from: "...Handing(bounds, group, w.terms[i - 1]!)]",
      to: `...Handing(bounds, group, w.terms[i - 1]!), ...(bounds.plan[group.config.num] ?? []).flatMap((config) =>
    Handing(bounds, { ...group, leaving: departuresOf({ ...group, leaving: [] }, i, config) }, w.terms[i - 1]!)
  )]`
    }],
    spec: [{
      file: specWorld,
      from: "cup Handing(group, terms[i])",
      to: `cup Handing(group, terms[i])
       \\cup LET n == group.config.num + 1
            IN IF n \\notin DOMAIN Plan THEN {} ELSE
               UNION {Handing([leaving |-> {[shard |-> s, num |-> n, dest |-> next.holder[s], content |-> group.shards[s]] :
                                              s \\in {s \\in DOMAIN group.shards : next.holder[s] # i}}], terms[i]) : next \\in Plan[n]}`
    }],
    expected: [{ model: "shards-move", name: "OneServes" }]
  },
  {
    id: "G20",
    rule: "SKV.Look",
    title: "a read sees a shard that the group hands on, though another one has changed it",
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
    title: "a group is only its number: one that starts again empty takes the configurations from 1",
    edits: [{ file: identity, from: "!joins(g.config, config, i) || owner === identity", to: "true" }],
    spec: [{ file: specIdentity, from: "~ joins(g.config, config, i) \\/ owner = identity", to: "TRUE" }],
    expected: [{ model: "shards-recreate", name: "OneServes" }]
  },
  {
    id: "G22",
    rule: "SKV.Claim",
    title: "the latest claim of a tenure wins",
    edits: [{ file: identity, from: "owner ?? identity", to: "identity" }],
    spec: [{ file: specIdentity, from: "IF owner = Nil THEN identity ELSE owner", to: "identity" }],
    expected: [{ model: "shards-recreate", name: "OneServes" }]
  },
  {
    id: "G23",
    rule: "SKV.Since",
    title: "a log reports the arrival of a shard that was sent to its predecessor",
    edits: [{ file: identity, from: "since === 0 || num > since", to: "true" }],
    spec: [{ file: specIdentity, from: "since = 0 \\/ num > since", to: "TRUE" }],
    expected: [{ model: "shards-recreate-later", name: "DeletedAfterArrival" }]
  },
  {
    id: "G24",
    rule: "SKV.Skip",
    title: "a log keeps the chunks that were copied ahead for a tenure which it skips",
    edits: [{ file: identity, from: "{ ...g, config, arriving: Table.empty }", to: "{ ...g, config }" }],
    spec: [{ file: specIdentity, from: "!.config = config, !.arriving = NoTable", to: "!.config = config" }],
    expected: [{ model: "shards-recreate-later", name: "HasOnlyItsOwn" }]
  },
  {
    id: "G09b",
    rule: "SKV.CopyAhead",
    title: "a leader says that a copy is whole while its group still serves the shard",
    edits: [{ file: pieces, from: "this.#isLast = frozen", to: "this.#isLast = true" }],
    expected: []
  },
  {
    id: "G12",
    rule: "SKV.Forget",
    title: "a snapshot doesn't have what the group hands on",
    edits: [{ file: "src/shards/Encoding.ts", from: "yield `${leaving.length} `", to: 'yield "0 "; return' }],
    expected: []
  },
  {
    id: "G12b",
    rule: "SKV.InOrder",
    title: "a snapshot doesn't have what has arrived of a shard, only how many pieces",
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
    title: "a group hands on only when it has all of its own: two that exchange shards wait for each other",
    edits: [
      { file: world, from: "import { Forget, InitGroup,", to: "import { awaited, Forget, InitGroup," },
      {
        file: world,
        from: "...Handing(bounds, group, w.terms[i - 1]!)",
        to: "...(awaited(group, i).length === 0 ? Handing(bounds, group, w.terms[i - 1]!) : [])"
      }
    ],
    spec: [{
      file: specWorld,
      from: "cup Handing(group, terms[i])",
      to: "cup IF awaited(group, i) = {} THEN Handing(group, terms[i]) ELSE {}"
    }],
    expected: [{ model: "shards-exchange", name: "EndsSettled" }]
  },
  {
    id: "G13b",
    rule: "SKV.OneByOne",
    title: "a group waits for what leaves, and says that a shard has arrived only in the next configuration",
    edits: [
      { ...turn, to: "if (config.num !== g.config.num + 1 || awaited(g, i).length > 0 || g.leaving.length > 0)" },
      { file: group, from: "return Done(g, arrived)", to: "return Done(g, num < g.config.num ? arrived : [])" },
      { file: group, from: "Table.set(g.shards, s, content) }, arrived)", to: "Table.set(g.shards, s, content) }, [])" }
    ],
    spec: [
      { ...specTurn, to: "config.num # g.config.num + 1 \\/ awaited(g, i) # {} \\/ g.leaving # {}" },
      {
        file: specGroup,
        from: "THEN Done(g, arrived)",
        to: "THEN Done(g, IF piece.num < g.config.num THEN arrived ELSE {})"
      },
      { file: specGroup, from: "!.shards = with(@, s, content)], arrived)", to: "!.shards = with(@, s, content)], {})" }
    ],
    expected: [{ model: "shards-exchange-back", name: "EndsSettled" }]
  },
  {
    id: "G13c",
    rule: "SKV.OneByOne",
    title: "the next configuration waits for what leaves, too: one dead target stops a move between two others",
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
    title: "a refusal is remembered in the session, and goes along with the shard",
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
    title: "sessions are numbered anew where a shard arrives, as by the index in the log of its group",
    edits: [{ ...installed, to: "Table.set(g.shards, s, { ...content, opened: 0 })" }],
    spec: [{ ...specInstalled, to: "!.shards = with(@, s, [content EXCEPT !.opened = 0])" }],
    expected: [{ model: "shards-open", name: "RefinesKV" }]
  },
  {
    id: "G17",
    rule: "SKV.NewCopy",
    title: "what has changed since one leader's copy is added to another's",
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
    title: "a new leader goes on where the last one was, as if it knew what that one had sent",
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
    title: "keys that are gone since a shard was copied aren't mentioned",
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
    title: "a group serves what was copied to it as soon as it is in the configuration",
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
    title: "asked for a configuration that isn't there yet, the controller gives the latest under its number",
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
    title: "the next configuration is written whether or not there is one by now",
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
    title: "after a lost reply to its write, a request starts over",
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
    title: "a request is decided by the server's cached configuration",
    edits: [{ file: controller, from: "if (event.response !== null) return", to: "if (false) return" }],
    spec: [{ file: specController, from: "ELSE IF event.response # Nil THEN", to: "ELSE IF FALSE THEN" }],
    expected: [{ model: "shards-controller", name: "OutcomesAreFresh" }]
  },
  {
    id: "H04",
    rule: "SC.Minimal",
    title: "shards are spread from scratch",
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
    title: "what is left over after an even share goes to the groups with the lowest numbers",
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
