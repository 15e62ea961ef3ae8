/**
 * The digest of a user's machine. Servers whose entries the same version applies compare the whole replicated state.
 * Beside a higher version without `previous`, they compare the fields that both Schemas have, and no results.
 */
import { netstring } from "../../kv/Netstrings.ts"
import * as Table from "../../kv/Table.ts"
import { completed } from "../../raft/Machine.ts"
import type { Sliced } from "../../raft/Machine.ts"
import { hashOf } from "../../shell/digests/hash.ts"
import { abstention } from "../../shell/digests/Outline.ts"
import type { Omitted, Outline, OutlinedDigest } from "../../shell/digests/Outline.ts"
import { digestFormat, stateCodec } from "../state/stateCodec.ts"
import { describe } from "./descriptions.ts"
import { format, programText } from "./entries.ts"
import type { Hosted } from "./Hosted.ts"
import { applierOf } from "./lineage.ts"
import { fieldPart, outlineOf, rootPart } from "./outlineOf.ts"
import { agreedPart } from "./responses.ts"
import type { AnyMachine } from "./StateMachine.ts"

/** The part of an outline that stands for the version and the exact Schemas. It covers the results in the sessions. */
export const programPart = "program"

const hashLength = 32

const outlines = new WeakMap<AnyMachine, Outline>()

const outlineOfApplier = (applier: AnyMachine): Outline =>
  outlines.getOrInsertComputed(applier, () => {
    const { result, state, version } = applier
    const program = completed(hashOf([`${version} `, describe(state), result === undefined ? "" : describe(result)]))
    return { ...outlineOf(state.ast) ?? { [rootPart]: program }, [programPart]: program }
  })

/** Without `version`, no result counts. */
function* agreedSessions({ restored, sessions, time }: Hosted<unknown>, version?: number): Generator<string> {
  yield `${time} ${restored?.epoch} ${restored?.offset} `
  for (const [id, { first, replies, timeout, used }] of Table.walk(sessions)) {
    yield `${id} ${timeout} ${used} ${first} ${replies.size} `
    for (const [seq, response] of Table.walk(replies))
      yield `${seq} ${netstring(version === undefined ? "" : agreedPart(response, version))}`
  }
}

/** The lines of a state (`tokens.ts`) without the omitted fields of any object. */
function* without(omitted: Omitted, lines: Iterable<string>): Generator<string> {
  const parts = new Set(omitted)
  const open = [{ isObject: false, items: 0 }]
  /** The depth of the object whose field is being dropped. */
  let dropsAt: number | undefined
  const isKept = (token: unknown): boolean => {
    const top = open.at(-1)!
    const isKey = top.isObject && top.items % 2 === 0
    if (isKey && typeof token === "string" && parts.has(fieldPart(token))) dropsAt ??= open.length
    const kept = dropsAt === undefined
    if (Array.isArray(token) && token.length === 1) {
      open.push({ isObject: token[0] === "object" || token[0] === "bare", items: 0 })
      return kept
    }
    if (Array.isArray(token) && token.length === 0) open.pop()
    if (++open.at(-1)!.items % 2 === 0 && dropsAt === open.length) dropsAt = undefined
    return kept
  }
  for (const line of lines) yield JSON.stringify((JSON.parse(line) as ReadonlyArray<unknown>).filter(isKept))
}

/**
 * The hash of the user's state alone. It is an abstention if the state does not fit its Schema: another Schema may
 * accept that state, and would hash it differently.
 */
export function* dataDigestOf(
  machine: AnyMachine,
  { data, program }: Hosted<unknown>,
  omitted: Omitted
): Sliced<string> {
  if (program === undefined || omitted.includes(rootPart)) return yield* hashOf([])
  const dropsFields = omitted.some((part) => part !== programPart)
  try {
    const codec = stateCodec(applierOf(machine, program.version).state)
    return (yield* codec.fittingDigest(data, (lines) => dropsFields ? without(omitted, lines) : lines))
      .slice(0, hashLength)
  } catch {
    return abstention
  }
}

/** The `dataDigestOf` that a digest ends with. */
export const dataDigestIn = (digest: string): string => digest.slice(hashLength)

export const hostedDigest = (machine: AnyMachine): Required<Omit<OutlinedDigest<Hosted<unknown>>, "onHashed">> => ({
  format: `${format}-outlined-${digestFormat}`,
  outlineOf: ({ program }) => outlineOfApplier(applierOf(machine, program?.version)),
  *of(state, omitted = []) {
    const { program } = state
    const applier = applierOf(machine, program?.version)
    const data = yield* dataDigestOf(machine, state, omitted)
    const isMixed = omitted.length > 0
    if (data === abstention && isMixed) return abstention
    const own = data === abstention ? yield* stateCodec(applier.state).digest(state.data) : data
    const sessions = yield* hashOf(agreedSessions(state, isMixed ? undefined : applier.version))
    return (yield* hashOf([program === undefined ? "" : programText(program), own, sessions])) + data
  }
})
