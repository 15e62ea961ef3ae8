/** Checks that the values of the student's code have the types of `shards.ts`, which Node does not check. */
import { inspect } from "node:util"
import { Misuse } from "../service/Timeline.ts"
import type { Entry, Shard } from "./Sharded.ts"

export const valueText = (value: unknown): string => inspect(value, { depth: 1, breakLength: Infinity }).slice(0, 200)

const areNumbers = (...values: ReadonlyArray<unknown>): boolean => values.every(Number.isInteger)

export const isShard = (value: Shard | undefined): boolean =>
  value?.data instanceof Map && value.sessions instanceof Map

export const isEntry = (value: Entry | undefined, ...types: ReadonlyArray<Entry["type"]>): boolean => {
  if (!types.includes(value?.type as Entry["type"])) return false
  switch (value!.type) {
    case "request":
      return areNumbers(value!.client, value!.seq) && typeof value!.operation?.op === "string"
    case "config":
      return areNumbers(value!.num) && Array.isArray(value!.owners)
    case "migration":
      return areNumbers(value!.shard, value!.num, value!.from, value!.to) && isShard(value!.content)
    case "confirmation":
      return areNumbers(value!.shard, value!.num)
  }
}

/** Copies an entry as the network or the log would. `verb` says what the student's method does with it. */
export const copyOfEntry = <E extends Entry>(verb: string, entry: E, ...types: ReadonlyArray<E["type"]>): E => {
  if (isEntry(entry, ...types)) return structuredClone(entry)
  const names = types.map((type) => type[0]!.toUpperCase() + type.slice(1))
  throw new Misuse(`${verb} ${valueText(entry)}, which is no ${names.join(" or ")}`)
}
