/**
 * The encoding of transaction requests and ledgers in tokens (`../kv/Netstrings.ts`):
 *
 *     transaction = "prepare" id session seq timeout swap | "decide" id shards swap
 *                 | ("settle" | "commit" | "abort" | "forget") id | "convert"
 *     swap        = said said numbers numbers            from, to, lives, until, as in `../kv/Encoding.ts`
 *     shards      = count shard*
 *     ledger      = "ledger" barrier count (id intent)* count (id record)* count (bucket version)*
 *     intent      = timeout numbers said numbers | "null"     held, to, lives; "null": removed, in a migration
 *     record      = shards | "null"
 */
import { numbersFrom, numbersText, saidIn, saidText } from "../kv/Encoding.ts"
import { livesOf, untilOf } from "../kv/Map.ts"
import type { Swap } from "../kv/Map.ts"
import * as Table from "../kv/Table.ts"
import { netstring } from "../kv/Netstrings.ts"
import type { Reader } from "../kv/Netstrings.ts"
import type { Shard } from "./Configs.ts"
import type { TransactionRequest } from "./Intents.ts"
import type { Intent, LedgerChange } from "./Ledger.ts"

const swapText = (swap: Swap): string =>
  saidText(swap.from) + saidText(swap.to) + numbersText(livesOf(swap)) + numbersText(untilOf(swap))

const swapFrom = (reader: Reader): Swap => {
  const [from, to, lives, until] = [saidIn(reader), saidIn(reader), numbersFrom(reader), numbersFrom(reader)]
  return { op: "swap", from, to, ...lives.length === 0 ? {} : { lives }, ...until.length === 0 ? {} : { until } }
}

const shardsText = (shards: ReadonlyArray<Shard>): string => `${[shards.length, ...shards].join(" ")} `

const shardsFrom = (reader: Reader): ReadonlyArray<Shard> => [...reader.many(() => reader.number())]

export const transactionText = (request: TransactionRequest): string => {
  if (request.type === "convert") return "convert "
  const head = `${request.type} ${netstring(request.id)}`
  if (request.type === "decide") return head + shardsText(request.participants) + swapText(request.swap)
  if (request.type !== "prepare") return head
  return `${head}${request.slot.session} ${request.slot.seq} ${request.timeoutMs} ${swapText(request.swap)}`
}

export const transactionFrom = (reader: Reader): TransactionRequest => {
  const type = reader.word()
  switch (type) {
    case "convert":
      return { type }
    case "prepare": {
      const [id, slot] = [reader.text(), { session: reader.number(), seq: reader.number() }]
      return { type, id, slot, timeoutMs: reader.number(), swap: swapFrom(reader) }
    }
    case "decide":
      return { type, id: reader.text(), participants: shardsFrom(reader), swap: swapFrom(reader) }
    case "settle":
    case "commit":
    case "abort":
    case "forget":
      return { type, id: reader.text() }
    default:
      throw new SyntaxError("no transaction request")
  }
}

const intentText = ({ held, lives, timeoutMs, to }: Intent): string =>
  `${timeoutMs} ${numbersText(held)}${saidText(to)}${numbersText(lives)}`

const intentFrom = (reader: Reader): Intent => ({
  timeoutMs: reader.number(),
  held: numbersFrom(reader),
  to: saidIn(reader),
  lives: numbersFrom(reader)
})

function* tableText<A>(table: Table.Table<string, A | null>, text: (value: A) => string): Generator<string> {
  yield `${table.size} `
  for (const [id, value] of Table.walk(table)) yield netstring(id) + (value === null ? "null " : text(value))
}

const expectWord = (reader: Reader, word: string): null => {
  if (reader.word() !== word) throw new SyntaxError(`no ${word}`)
  return null
}

const tableFrom = <A>(reader: Reader, from: (reader: Reader) => A): Table.Table<string, A | null> =>
  Table.tableOf(
    reader.many(() => [reader.text(), reader.atNumber ? from(reader) : expectWord(reader, "null")] as const)
  )

/** A whole ledger is written as the change that produces it from an empty ledger. */
export function* ledgerText({ barrier, intents, records, versions }: LedgerChange): Generator<string> {
  yield `ledger ${barrier} `
  yield* tableText(intents, intentText)
  yield* tableText(records, shardsText)
  yield `${versions.size} `
  for (const [bucket, version] of Table.walk(versions)) yield `${bucket} ${version} `
}

export const ledgerFrom = (reader: Reader): LedgerChange => {
  expectWord(reader, "ledger")
  return {
    barrier: reader.number(),
    intents: tableFrom(reader, intentFrom),
    records: tableFrom(reader, shardsFrom),
    versions: Table.tableOf(reader.many(() => [reader.number(), reader.number()] as const))
  }
}
