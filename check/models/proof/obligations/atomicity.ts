/** The obligations of spec/proof/Atomicity.tla: the shards behave as one ideal map. */
import { homeOf, objectOf, Opaque, slotIn } from "../code/kv/index.ts"
import { number, word } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { asTerm, field } from "../symbolic/index.ts"
import type { Evaluator, Value } from "../symbolic/index.ts"
import { refuse, Untranslatable } from "../tla/index.ts"
import { inCode } from "./atomicityInCode.ts"
import { inSpec } from "./atomicityInSpec.ts"
import { cellConstants } from "./cells.ts"
import { uninterpreted } from "./constants.ts"
import { withFields } from "./Forms.ts"
import type { Forms } from "./Forms.ts"
import { inductiveObligations } from "./inductive.ts"
import type { Obligation } from "./Obligation.ts"
import { firstOutcome, inField, nextOutcome, repliesOfServe, votes, wordIn } from "./results.ts"
import { anyLock, anyObject, anyOperation, anySet, anyTokens, total } from "./stores.ts"
import type { Request } from "./Theory.ts"
import { anyTables, constant, everything } from "./unknowns.ts"

const anyState = ({ idOf, keys, kv, ledger, shards }: Forms): Value => {
  const anyCells = (name: string): Value =>
    total(`Int ${keys}`, (...args) => anyObject(name, args, { value: Opaque, end: Opaque }))
  const machine = (x: Term, n: Term): Value =>
    anyObject(
      "machine",
      [x, n],
      { knowsAll: "Bool", phase: "Word", outcome: "Word" },
      {
        id: idOf(x),
        participants: shards("machine.participants", [x, n]),
        remaining: shards("machine.remaining", [x, n])
      }
    )
  const history = anyTables("A", {
    opened: "Int Int",
    started: "Int Int Bool",
    sent: "Int Int Word Bool",
    said: "Int Int Word Word Bool",
    time: "Int Int",
    owner: `Int ${keys} Int`,
    prepared: "Int Int Bool",
    wrote: "Int Int Bool",
    differed: "Int Bool"
  })
  return withFields(history, {
    stores: total("Int", (s) => objectOf({ kv: kv("kv", [s!]), ledger: ledger(s!) })),
    machines: total("Int Int", (x, n) => machine(x!, n!)),
    map: anyCells("A.map"),
    reader: withFields(anyTables("reader", { got: "Int Bool", count: `Int ${keys} Int` }), {
      isConfirming: constant("reader.isConfirming", "Bool"),
      seen: anyCells("reader.seen"),
      moment: anyCells("reader.moment")
    })
  })
}

const anyCommand = (operation: Value): Value =>
  anyObject("command", [], { session: "Int", seq: "Int", first: "Int" }, { type: word("command"), operation })

/** What the translator says if `Transact` has no case for a request, in each source. */
const noCase = /^the function must end in `return`|^a CASE needs OTHER/

/**
 * Refuses a type of request that `Transact` handles and no action delivers. Each word of the rule's file is tried as a
 * type, and so is a word that it lacks, which finds a default case.
 */
const checkRequestTypes = (evaluator: Evaluator, state: Value, file: string, text: string): void => {
  const { modules } = evaluator
  const actions = modules.namesIn("spec/proof/Atomicity.tla").filter((name) => name.startsWith("After"))
  const delivered = actions.map((name) => /Delivered \( A , x , shard , "(\w+)"/.exec(modules.text(name)!)?.[1])
  const isHandled = (type: string): boolean => {
    try {
      field(evaluator.call("Applied", state, number(1), number(1), word(type), number(0)), "reply")
      return true
    } catch (error) {
      if (error instanceof Untranslatable && noCase.test(error.reason)) return false
      throw error
    }
  }
  for (const type of new Set([...text.match(/(?<=["'`])[\w-]+(?=["'`])/g) ?? [], "of any other name"])) {
    if (delivered.includes(type) || !isHandled(type)) continue
    const line = text.slice(0, Math.max(0, text.lastIndexOf(`"${type}"`))).split("\n").length
    refuse(`Transact handles requests of the type ${type}: give them an action in spec/proof/Atomicity.tla`, {
      file,
      line
    })
  }
}

export const atomicityObligations = (request: Request): Iterable<Obligation> => {
  const forms = request.source === "spec" ? inSpec : inCode
  const { file, given, idOf, keys, kv, shards } = forms
  const state = anyState(forms)
  const swapSorts = { from: Opaque, to: Opaque, lives: Opaque, until: Opaque }
  return inductiveObligations(request, {
    module: "Atomicity",
    topic: "atomicity",
    state,
    parameters: {
      list: shards("list.given", []),
      event: anyObject("event", [], { type: "Word", shard: "Int" }),
      kv: kv("kv.given", []),
      keys: anySet("keys.given", [], keys),
      opening: anyObject("opening", [], { timeout: "Int" }, { type: word("open") }),
      command: anyCommand(anyOperation),
      lock: anyCommand(anyLock)
    },
    given: (evaluator) => ({
      ...cellConstants,
      ...anyTokens,
      Key: () => everything(keys),
      Words: () => everything("Word"),
      Timeout: () => constant("Timeout", "Int"),
      AnyGroup: () => constant("AnyGroup", "Id"),
      Home: (x) => homeOf(asTerm(x!())),
      IdOf: (x) => idOf(asTerm(x!())),
      Participants: (x) => shards("Participants", [asTerm(x!())]),
      Part: (x, s) => anyObject("Part", [asTerm(x!()), asTerm(s!())], swapSorts, { op: word("swap") }),
      SlotIn: (x, s) => slotIn(asTerm(x!()), asTerm(s!())),
      ReadKeys: (s) => anySet("ReadKeys", [asTerm(s!())], keys),
      User: uninterpreted("User", "Int"),
      IsPooled: uninterpreted("IsPooled", "Bool"),
      ...given(request, evaluator)
    }),
    results: {
      Serve: repliesOfServe(request.source),
      Transact: inField("reply", wordIn([...votes, "locked"])),
      Begin: firstOutcome,
      RecoverIntent: firstOutcome,
      RecoverRecord: firstOutcome,
      Step: nextOutcome
    },
    cached: ["Applied", "Served"],
    checkActions: (evaluator) => checkRequestTypes(evaluator, state, file, request.sources.read(file))
  })
}
