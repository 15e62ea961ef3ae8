/** The Schema of a saved run. Each message completes the sentence "the field must be …". */
import * as Schema from "effect/Schema"
import type { Calm } from "../calm/phase.ts"
import type { Action } from "../moves/actions.ts"
import { allRules } from "../run/Violation.ts"

export const serverRange = { least: 2, most: 9 } as const

const expecting = <A>(message: string, schema: Schema.Codec<A>): Schema.Codec<A> =>
  schema.annotate({ message }).annotateKey({ messageMissingKey: message })

const whole = (least: number, most = Number.MAX_SAFE_INTEGER): Schema.Codec<number> => {
  const message = `a whole number from ${least} ${most === Number.MAX_SAFE_INTEGER ? "on" : `to ${most}`}`
  const inRange = Schema.makeFilter((n: number) => (Number.isInteger(n) && n >= least && n <= most) || message)
  return expecting(message, Schema.Number).check(inRange)
}

const oneOf = <const A extends string>(choices: ReadonlyArray<A>): Schema.Codec<A> =>
  expecting(`one of ${choices.join(", ")}`, Schema.Literals(choices))

const list = <A>(item: Schema.Codec<A>): Schema.Codec<ReadonlyArray<A>> => expecting("a list", Schema.Array(item))

const object = <A>(schema: Schema.Codec<A>): Schema.Codec<A> => expecting("an object", schema)

const format = "lockstep-drive-1"

/** The actions and the calm phase are decoded separately, because their Schemas depend on `servers`. */
export const Document = object(Schema.Struct({
  format: expecting(`"${format}", as lockstep drive --save writes it`, Schema.Literal(format)),
  servers: whole(serverRange.least, serverRange.most),
  seed: whole(0),
  rule: oneOf(allRules),
  repeatable: Schema.optionalKey(expecting("true or false", Schema.Boolean)),
  ignore: list(oneOf(allRules)),
  calm: Schema.optionalKey(Schema.Unknown),
  transcript: list<object>(object(Schema.Record(Schema.String, Schema.Unknown))),
  actions: list(Schema.Unknown)
}))

export const calmSchema = (servers: number): Schema.Codec<Calm> => {
  const isMajority = (chosen: ReadonlyArray<number>): boolean =>
    new Set(chosen).size === chosen.length && 2 * chosen.length > servers
  return object(Schema.Struct({
    servers: list(whole(1, servers)).check(Schema.makeFilter((it) => isMajority(it) || "a majority, without repeats")),
    losesAll: expecting("true or false", Schema.Boolean),
    idle: Schema.optionalKey(expecting("true or false", Schema.Boolean))
  }))
}

const label = whole(0)

/** The fields that every action has. */
export const Labeled = object(Schema.Struct({
  op: oneOf(["start", "tick", "deliver", "lose", "cut", "propose", "compact", "read", "transfer"]),
  label
}))

/** The Schema for each `op`, in a run with so many servers. */
export const actionSchemas = (servers: number): Readonly<Record<Action["op"], Schema.Codec<Action>>> => {
  const server = whole(1, servers)
  const local = <const Op extends string>(op: Op) => {
    const message = Schema.optionalKey(expecting(`absent in a ${op}`, Schema.Never))
    return { op: Schema.Literal(op), label, message, server }
  }
  const text = expecting("a string", Schema.String)
  const ofMessage = Schema.Struct({
    op: Schema.Literals(["deliver", "lose"]),
    label,
    message: object(Schema.Struct({ from: server, to: server, sentAt: whole(0), position: whole(0), text })),
    // A null counts as false.
    keep: Schema.optionalKey(
      expecting("true or false", Schema.declare((keep): keep is boolean => typeof (keep ?? false) === "boolean"))
    )
  })
  return {
    start: Schema.Struct(local("start")),
    tick: Schema.Struct({ ...local("tick"), ms: whole(1) }),
    deliver: ofMessage,
    lose: ofMessage,
    cut: Schema.Struct({ ...local("cut"), peer: server }),
    propose: Schema.Struct({ ...local("propose"), value: whole(1) }),
    compact: Schema.Struct(local("compact")),
    read: Schema.Struct({ ...local("read"), read: whole(1) }),
    transfer: Schema.Struct({ ...local("transfer"), to: server })
  }
}
