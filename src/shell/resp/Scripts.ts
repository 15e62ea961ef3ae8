/**
 * The scripting commands, for the known Lua scripts of client libraries, however they are formatted: acquiring a lock,
 * releasing or extending it if the caller still owns it, and those of `LibraryScripts.ts`. There is no interpreter: a
 * script is recognized by its tokens, and an unknown script is refused before it has any effect.
 *
 * A client that can acquire a lock must be able to release it: `SET key token NX` looks like any other SET.
 *
 * The list of scripts is closed. Each one is a second implementation of another project's code, and holds only for the
 * versions that docs/reference/redis.md names.
 */
import * as Effect from "effect/Effect"
import { createHash } from "node:crypto"
import type { Refusal } from "../../client/Gateway.ts"
import { alone, type Command, type Later, releases, type Surroundings, syntaxError, wrongNumber } from "./Command.ts"
import { runLibraryScript, libraryScripts, type LibraryScript } from "./LibraryScripts.ts"
import { parsePositiveTtlMs, units } from "./ttlArguments.ts"
import { luaFingerprint } from "./luaFingerprint.ts"
import { asInRedis } from "./scriptRefusals.ts"
import { View } from "./TransactionView.ts"
import { array, bulk, type Bytes, error, integer, type RespValue } from "../../wire/Resp.ts"

/** The effect of a lock script, given its keys and the token that they hold while the caller owns the lock. */
interface LockScript {
  /** The number of keys; any number if absent. */
  readonly keys?: 1
  readonly arguments: number
  readonly run: (
    keys: ReadonlyArray<Bytes>,
    token: Bytes,
    server: Surroundings,
    ttl: number
  ) => Effect.Effect<number, Refusal>
}

const release: LockScript = {
  keys: 1,
  arguments: 1,
  run: ([key], token, server) => Effect.map(releases(server, key!, token), Number)
}

/**
 * Sets the keys to the token with this TTL, if all of them have the value `from` (null: all are absent). Returns the
 * number of keys, or 0.
 */
const setWithTtl = (
  keys: ReadonlyArray<Bytes>,
  from: Bytes | null,
  token: Bytes,
  ttl: number,
  { gateway }: Surroundings
): Effect.Effect<number, Refusal> => {
  const pairsWith = (value: Bytes | null) => keys.map((key) => [key, value] as const)
  const operation = {
    op: "swap",
    from: pairsWith(from),
    to: from === token ? [] : pairsWith(token),
    lives: keys.map((key) => [key, ttl] as const)
  } as const
  return Effect.map(gateway.execute(operation), (done) => done === true ? keys.length : 0)
}

const acquireAll: LockScript = {
  arguments: 2,
  run: (keys, token, server, ttl) => setWithTtl(keys, null, token, ttl, server)
}
const renewAll: LockScript = {
  arguments: 2,
  run: (keys, token, server, ttl) => setWithTtl(keys, token, token, ttl, server)
}
const renew: LockScript = { ...renewAll, keys: 1 }

const releaseAll: LockScript = {
  arguments: 1,
  run: (keys, token, { turns }) =>
    Effect.map(
      turns.take({
        keys: [...new Set(keys)],
        weight: 0,
        run: (view) => {
          const own = keys.filter((key) => view.get(key) === token)
          for (const key of own) view.set(key, null)
          return integer(own.length)
        }
      }),
      (answer) => (answer as { readonly value: number }).value
    )
}

/** The TTL of a key that holds the token; 0 if the key has another value or no expiry. */
const remainingTtl = (key: Bytes, token: Bytes, { gateway }: Surroundings): Effect.Effect<number, Refusal> =>
  Effect.map(gateway.read([key], undefined, "ends"), ([seen]) => {
    const view = new View(new Map([[key, seen!]]), true)
    return view.get(key) === token ? view.left(key) ?? 0 : 0
  })

const reportTtl: LockScript = {
  keys: 1,
  arguments: 1,
  run: ([key], token, server) => remainingTtl(key!, token, server)
}

/** The known scripts, by fingerprint. */
export const acts: ReadonlyMap<string, LockScript | LibraryScript> = new Map<string, LockScript | LibraryScript>([
  ...libraryScripts,
  // The release script of the Redis documentation, and its variants in redis-py, pottery and redis-semaphore.
  ["f60f587e4adba62087ce53b45d1ee4facbaea43c", release],
  ["61513721688ba3ddc06a5ad4505f1efafb1d7c63", release],
  ["2eec33a07b88200c81848c8501ce50b6a573ad27", release],
  ["16834bdc3f5f4106e1df576dbe4a884fdd771361", release],
  // From the same sources: scripts that reset the TTL of a lock that the caller owns.
  ["e8820179ebd13346aa0e6b26314d52f96a698b88", renew],
  ["25d7370cbf93301c6f3dd9cf69346dbf068628b8", renew],
  ["74d97803e2ba552628983d3820a172ca206e52a0", renew],
  ["9220e1d10ffc61e210af0d867a646a349c3af51e", reportTtl],
  // redlock (npm), whose locks may have several keys.
  ["716f22c8d5752f7715937047ec8dcc3d483a8e41", acquireAll],
  ["6858b29c28c6b5cf4f2b23d1d56e9632722e3011", renewAll],
  ["c4058c4867bb78bcec00c559a8fd0ca500d8fb6a", releaseAll]
])

const digestOf = (script: Bytes): string => createHash("sha1").update(script, "latin1").digest("hex")

/** The maximum number of cached scripts. As in Redis, a server may forget them. */
const scriptsLimit = 1_000

/** Returns the effect of a known script, and caches the script under its digest. */
const recognise = (script: Bytes, { scripts }: Surroundings): LockScript | LibraryScript | undefined => {
  const fingerprint = luaFingerprint(script) ?? ""
  const known = acts.get(fingerprint)
  if (known === undefined) return undefined
  if (scripts.size >= scriptsLimit) scripts.clear()
  scripts.set(digestOf(script), fingerprint)
  return known
}

const notSupported = error("ERR scripts are not supported, except those of libraries for locks and for limits of rates")

const amount = (n: number, what: string): string => n === 1 ? `one ${what}` : `${n === 0 ? "no" : n} ${what}s`

/** Runs a known script. The arguments begin with the number of keys. */
const runScript = (
  known: LockScript | LibraryScript,
  [count, ...words]: ReadonlyArray<Bytes>,
  server: Surroundings
): RespValue | Later => {
  const keys = words.slice(0, Number(count))
  const args = words.slice(keys.length)
  const isOfLibrary = "does" in known
  const takesOneKey = isOfLibrary || known.keys === 1
  // Some libraries pass more arguments than their scripts use.
  const hasArguments = isOfLibrary ? args.length >= known.arguments : args.length === known.arguments
  if (String(keys.length) !== count || keys.length === 0 || (takesOneKey && keys.length !== 1) || !hasArguments) {
    return error(`ERR this script has ${takesOneKey ? "one key" : "keys"} and ${amount(known.arguments, "argument")}`)
  }
  if (isOfLibrary) {
    const later = alone(server.turns.take({
      keys,
      weight: 0,
      run: (view) => runLibraryScript(known, view, server.limits, keys[0]!, args)
    }))
    return known.overwritesAfterError === true ? { ...later, translate: asInRedis } : later
  }
  const [token, ttl] = args
  const milliseconds = ttl === undefined ? 0 : parsePositiveTtlMs(units.PX, ttl, "eval")
  if (typeof milliseconds !== "number") return milliseconds
  return alone(Effect.map(known.run(keys, token!, server, milliseconds), integer))
}

const exampleScript = `if redis.call("get",KEYS[1]) == ARGV[1] then return redis.call("del",KEYS[1]) else return 0 end`

export const scriptCommands: Readonly<Record<string, Command>> = {
  EVAL: {
    arity: -3,
    keys: [3, 3, 1],
    keysCounted: 2,
    writes: true,
    role: "read-write",
    summary:
      "EVAL script keys key ... argument ...: only scripts of libraries for locks and for limits of rates are understood.",
    example: [exampleScript, "1", "k", "1"],
    run: ([, script, ...words], _, server) => {
      const known = recognise(script!, server)
      return known === undefined ? notSupported : runScript(known, words, server)
    }
  },

  EVALSHA: {
    arity: -3,
    keys: [3, 3, 1],
    keysCounted: 2,
    writes: true,
    role: "read-write",
    summary: "EVALSHA digest keys key ... argument ...: as EVAL, with a script that this server has seen.",
    example: [digestOf(exampleScript), "1", "k", "1"],
    run: ([, digest, ...words], _, server) => {
      const known = acts.get(server.scripts.get(digest!.toLowerCase()) ?? "")
      return known === undefined
        ? error("NOSCRIPT No matching script. Please use EVAL.")
        : runScript(known, words, server)
    }
  },

  SCRIPT: {
    arity: -2,
    role: "read-write",
    summary: "SCRIPT LOAD script | EXISTS digest ...: for EVALSHA.",
    example: ["LOAD", exampleScript],
    run: ([, subcommand, ...words], _, server) => {
      const name = subcommand!.toUpperCase()
      if (name === "EXISTS") {
        return words.length === 0
          ? wrongNumber("script|exists")
          : array(words.map((digest) => integer(server.scripts.has(digest.toLowerCase()) ? 1 : 0)))
      }
      if (name !== "LOAD") return error(`ERR SCRIPT ${name} is not supported`)
      if (words.length !== 1) return words.length === 0 ? wrongNumber("script|load") : syntaxError
      return recognise(words[0]!, server) === undefined ? notSupported : bulk(digestOf(words[0]!))
    }
  }
}
