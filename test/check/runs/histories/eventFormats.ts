/** Converts histories to third-party formats, which have one event for each call and each return. */
import type { Json } from "../../../../check/tools/linearizability/history/Texts.ts"
import type { Operation } from "../../../../check/tools/linearizability/history/History.ts"

export const eventFormats = ["jepsen-edn", "jepsen-json", "jepsen-log", "porcupine"] as const
export type EventFormat = (typeof eventFormats)[number]

interface Event {
  readonly process: number
  readonly type: "invoke" | "ok" | "fail" | "info"
  readonly f: string
  readonly key: string
  readonly value: Json
}

const names: Readonly<Record<string, string>> = { enq: "enqueue", deq: "dequeue" }
const reads = new Set(["read", "get", "deq"])

/** In the order of their times, which must all be different. A compare-and-set that answered false is a failed one. */
const eventsOf = (operations: Iterable<Operation>): ReadonlyArray<Event> => {
  const events: Array<Event & { readonly time: number }> = []
  for (const { call, client, key, op, output, return: returned, value } of operations) {
    const event = { process: client, f: names[op] ?? op, key, value }
    events.push({ ...event, type: "invoke", time: call })
    if (returned === null) events.push({ ...event, type: "info", time: Infinity })
    else if (op === "cas" && output === false) events.push({ ...event, type: "fail", time: returned })
    else events.push({ ...event, type: "ok", time: returned, value: reads.has(op) ? output : value })
  }
  return events.sort((a, b) => (a.time === b.time ? 0 : a.time - b.time))
}

const edn = (value: Json): string =>
  value === null
    ? "nil"
    : Array.isArray(value)
    ? `[${(value as ReadonlyArray<Json>).map(edn).join(" ")}]`
    : JSON.stringify(value)

/** A history as a file of this format has it. Where there are several keys, Jepsen's formats have them in the values: `[key value]`. */
export const inFormat = (operations: Iterable<Operation>, format: EventFormat): string => {
  const events = eventsOf(operations)
  const isKeyed = new Set(events.map(({ key }) => key)).size > 1
  const valueOf = ({ key, value }: Event): Json => (isKeyed ? [key, value] : value)
  switch (format) {
    case "jepsen-json":
      return `[${
        events.map((x, index) => JSON.stringify({ index, process: x.process, type: x.type, f: x.f, value: valueOf(x) }))
          .join(",\n")
      }]\n`
    case "jepsen-edn":
      return events.map((x, index) =>
        `{:index ${index}, :process ${x.process}, :type :${x.type}, :f :${x.f}, :value ${edn(valueOf(x))}}\n`
      ).join("")
    case "jepsen-log":
      return events.map((x) => `INFO  jepsen.util - ${x.process}\t:${x.type}\t:${x.f}\t${edn(valueOf(x))}\n`).join("")
    case "porcupine":
      return events.map((x) =>
        `{:process ${x.process}, :type :${x.type}, :f :${x.f}, :key ${JSON.stringify(x.key)}, :value ${edn(x.value)}}\n`
      ).join("")
  }
}
