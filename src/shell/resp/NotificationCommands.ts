/** The commands of keyspace notifications. There are no other channels, and clients cannot publish. */
import * as Effect from "effect/Effect"
import { exceeded } from "../../kv/Limits.ts"
import { bulk, type Bytes, error, integer, map, nil, push, type RespValue, sequence } from "../../wire/Resp.ts"
import { isNotified, keyevent, keyspace, type Kind } from "./Channels.ts"
import { alone, type Client, type Command, ok, type Surroundings, syntaxError, wrongNumber } from "./Command.ts"
import { fits } from "./glob.ts"
import { Subscriptions } from "./Subscriptions.ts"

/** The subscriptions of one connection. Each change is matched against all patterns, so those are fewer and short. */
export const maxSubscriptions: Readonly<Record<Kind, number>> = { channel: 1000, pattern: 100 }
export const maxPatternBytes = 256

const tooMany = (kind: Kind): RespValue => error(`ERR more than ${maxSubscriptions[kind]} ${kind}s on one connection`)

const confirmation = (command: Bytes, name: Bytes | undefined, count: number): RespValue =>
  push([bulk(command.toLowerCase()), name === undefined ? nil : bulk(name), integer(count)])

const refusalOf = (kind: Kind, name: Bytes, { limits }: Surroundings): RespValue | undefined => {
  if (kind === "pattern" && name.length > maxPatternBytes)
    return error(`ERR pattern longer than ${maxPatternBytes} bytes`)
  if (kind === "channel" && name.length > keyspace.length + limits.key) return error(exceeded.key(limits))
  return isNotified({ kind, name }) ? undefined : error(
    `ERR ${kind} '${name.slice(0, 128)}' is not supported: `
      + `the only channels are ${keyspace}KEY and ${keyevent}set, del, expired and evicted`
  )
}

const subscribe = (kind: Kind): Command["run"] => ([command, ...names], client, server) => {
  const { commandTimeout, front, now, servers } = server
  if (names.length > maxSubscriptions[kind]) return tooMany(kind)
  const refusal = names.map((name) => refusalOf(kind, name, server)).find((found) => found !== undefined)
  if (refusal !== undefined) return refusal
  if (servers === undefined) return error(`ERR ${command!.toUpperCase()} is not supported`)
  const subscriptions = client.subscriptions ??= new Subscriptions(client, () => client.subscriptions = undefined)
  const [present, added] = [new Set(subscriptions.names(kind)), new Set<Bytes>()]
  const confirmations = names.map((name) => {
    if (!present.has(name)) added.add(name)
    return confirmation(command!, name, subscriptions.count + added.size)
  })
  if (present.size + added.size > maxSubscriptions[kind]) return tooMany(kind)
  return alone(Effect.match(subscriptions.add(kind, added, { front, servers }, now() + commandTimeout), {
    onSuccess: () => sequence(confirmations),
    onFailure: ({ isFinal, reason }) => {
      if (isFinal) return error(`ERR cannot subscribe: ${reason}`)
      // Client libraries subscribe again after a lost connection, but not after an error.
      client.pushes.close()
      return sequence([])
    }
  }))
}

const unsubscribe = (kind: Kind): Command["run"] => ([command, ...given], { subscriptions }) => {
  if (given.length > maxSubscriptions[kind]) return tooMany(kind)
  const names = given.length > 0 ? given : subscriptions?.names(kind) ?? []
  if (names.length === 0) return confirmation(command!, undefined, subscriptions?.count ?? 0)
  return sequence(names.map((name) => {
    subscriptions?.remove(kind, name)
    return confirmation(command!, name, subscriptions?.count ?? 0)
  }))
}

/** RESP2 cannot tell a message from a reply, so a subscribed connection takes few commands. */
export const isInSubscribedMode = ({ protocol, subscriptions }: Client): boolean =>
  subscriptions !== undefined && protocol === 2 && subscriptions.count > 0

export const refusalInSubscribedMode = (name: Bytes, client: Client): RespValue | undefined =>
  !isInSubscribedMode(client) || /^(P?(UN)?SUBSCRIBE|PING|QUIT|RESET)$/i.test(name) ? undefined : error(
    `ERR Can't execute '${name.toLowerCase()}': `
      + "only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"
  )

const parameter = "notify-keyspace-events"
/** In the letters of Redis: `del`, `set` and `expired`, on both kinds of channel. */
const enabledEvents = "g$xKE"
const eventClasses = "Ag$lshzxeKEtmdn"

const otherParameter = error(`ERR CONFIG is not supported, except for GET and SET of ${parameter}`)

/** Notifications are always on, so SET changes nothing. Programs send it before they subscribe. */
const config: Command["run"] = ([, subcommand, ...words]) => {
  switch (subcommand!.toUpperCase()) {
    case "GET":
      if (words.length === 0) return wrongNumber("config|get")
      return words.some((pattern) => fits(pattern.toLowerCase())(parameter))
        ? map([[bulk(parameter), bulk(enabledEvents)]])
        : otherParameter
    case "SET":
      if (words.length < 2) return wrongNumber("config|set")
      if (words.length % 2 === 1) return syntaxError
      if (words.length > 2 || words[0]!.toLowerCase() !== parameter) return otherParameter
      return new RegExp(`^[${eventClasses}]*$`).test(words[1]!) ? ok : error(
        `ERR CONFIG SET failed (possibly related to argument '${parameter}') - `
          + `Invalid event class character. Use '${eventClasses}'.`
      )
    default:
      return otherParameter
  }
}

export const notificationCommands: Readonly<Record<string, Command>> = {
  SUBSCRIBE: {
    arity: -2,
    role: "read-only",
    summary: "SUBSCRIBE channel [channel ...]: subscribes to channels of keyspace notifications.",
    example: ["__keyspace@0__:k"],
    run: subscribe("channel")
  },
  PSUBSCRIBE: {
    arity: -2,
    role: "read-only",
    summary: "PSUBSCRIBE pattern [pattern ...]: subscribes to the keyspace notifications whose channels match.",
    example: ["__keyspace@0__:k*"],
    run: subscribe("pattern")
  },
  UNSUBSCRIBE: {
    arity: -1,
    role: "read-only",
    summary: "UNSUBSCRIBE [channel ...]: ends the subscriptions to these channels, or to all channels.",
    example: ["__keyspace@0__:k"],
    run: unsubscribe("channel")
  },
  PUNSUBSCRIBE: {
    arity: -1,
    role: "read-only",
    summary: "PUNSUBSCRIBE [pattern ...]: ends the subscriptions to these patterns, or to all patterns.",
    example: ["__keyspace@0__:k*"],
    run: unsubscribe("pattern")
  },
  CONFIG: {
    arity: -2,
    role: "read-only",
    summary: `CONFIG GET | SET ${parameter} [classes]: notifications are always on, so SET changes nothing.`,
    example: ["GET", parameter],
    run: config
  }
}
