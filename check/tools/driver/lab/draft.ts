/** Guesses the function that reads a lab's state, from the names and types of its fields. */
import type { Lab } from "./Lab.ts"

interface Field {
  readonly name: string
  readonly path: string
  readonly type: string
  /** Whether Go promotes the fields of this one to the variable. */
  readonly isEmbedded: boolean
  /** The names that can follow `rf.` in an expression that reads this field, or a struct around it. */
  readonly selectors: ReadonlyArray<string>
}

/** Stands in a draft for what was not found. */
export const unknown = "TODO"

const underlying = (code: string, type: string): string =>
  /^\w+$/.test(type) ? new RegExp(`^type ${type} (?:= )?(?!struct)(\\S+)`, "m").exec(code)?.[1] ?? type : type

/** The fields of a struct, followed by those of the structs inside it. An `ApplyMsg` is a message, and holds no state. */
const fieldsOf = (code: string, outer: Omit<Field, "name">, depth = 2): ReadonlyArray<Field> => {
  const struct = /^\*?(\w+)$/.exec(outer.type)?.[1]
  if (struct === undefined || struct === "ApplyMsg") return []
  const body = new RegExp(`\\b${struct}\\s+struct\\s*\\{((?:[^{}]|\\{[^{}]*\\})*)\\}`).exec(code)?.[1]
  const own = (body ?? "").split(/[\n;]/).flatMap((line) => {
    const [, names, written] = /^\*?(\w+(?:\s*,\s*\w+)*)(?:\s+(.+))?$/.exec(line.trim()) ?? []
    return (names?.split(/\s*,\s*/) ?? []).map((name) => ({
      name,
      path: `${outer.path}.${name}`,
      type: underlying(code, written ?? name),
      isEmbedded: outer.isEmbedded && written === undefined,
      selectors: outer.isEmbedded ? [...outer.selectors, name] : outer.selectors
    }))
  })
  return depth === 0 ? own : [...own, ...own.flatMap((field) => fieldsOf(code, field, depth - 1))]
}

const fieldsOfVariable = (code: string, path: string, type: string): ReadonlyArray<Field> =>
  fieldsOf(code, { path, type, isEmbedded: true, selectors: [] })

/** The fields that a function with a call of `Encode` mentions, and which the lab thus seems to persist. */
const savedOf = (code: string, fields: ReadonlyArray<Field>): ReadonlyArray<Field> => {
  const encoders = code.split(/^func /m).filter((text) => text.includes(".Encode(")).join("")
  const mentioned = new Set(encoders.match(/(?<=\.)\w+/g))
  return fields.filter(({ selectors }) => selectors.some((name) => mentioned.has(name)))
}

/** Earlier patterns take precedence. */
const named = (fields: ReadonlyArray<Field>, ...patterns: ReadonlyArray<RegExp>): Field | undefined =>
  patterns.flatMap((pattern) => fields.filter(({ name }) => pattern.test(name.replaceAll("_", "").toLowerCase())))[0]

const valueOf = ({ path, type }: Field): string => type.startsWith("atomic.") ? `${path}.Load()` : path

const integer = (fields: ReadonlyArray<Field>, ...patterns: ReadonlyArray<RegExp>): string | undefined => {
  const field = named(fields.filter(({ type }) => /^(atomic\.)?u?int\d*$/i.test(type)), ...patterns)
  return field && `int(${valueOf(field)})`
}

const leaderOf = (code: string, fields: ReadonlyArray<Field>): string | undefined => {
  const flag = named(fields.filter(({ type }) => /bool$/i.test(type)), /^(is)?leader$/)
  const role = named(
    fields.filter(({ type }) => /^(atomic\.)?(u?int\d*|string|byte)$/i.test(type)),
    /role$/,
    /state$|status$|identity$/
  )
  const constant = role && new RegExp(`\\.${role.name}\\s*[=!]?=\\s*(\\w*leader\\w*)`, "i").exec(code)?.[1]
  if (role && constant) return `${valueOf(role)} == ${constant}`
  if (flag) return valueOf(flag)
  return /\) GetState\(/.test(code) ? "func() bool { _, leader := rf.GetState(); return leader }()" : undefined
}

const snapshotIndex = /(snap|include).*(index|idx)|^(log)?(base|offset)(index)?$|^index0$/

/**
 * The drafts differ in where the log starts. The likeliest is first. The log and the snapshot's position are persistent,
 * so a field that the lab does not save, such as a pending snapshot, serves only after those that it saves.
 */
export const draftsOf = ({ code, prefix }: Pick<Lab, "code" | "prefix">): ReadonlyArray<string> => {
  const fields = fieldsOfVariable(code, "rf", "Raft")
  const saved = savedOf(code, fields)
  const entryOf = ({ type }: Field): ReadonlyArray<Field> => fieldsOfVariable(code, "entry", type.slice(2))
  const isLog = (field: Field): boolean => field.type.startsWith("[]") && integer(entryOf(field), /term/) !== undefined
  const choices = saved.some(isLog) ? [saved, fields] : [fields]
  const slice = named(choices[0]!.filter(isLog), /^logs?$/, /log|entries/, /./)
  const [log, entry] = slice ? [slice.path, entryOf(slice)] : [unknown, []]
  const [term = unknown, index] = [integer(entry, /^term$/, /term/), integer(entry, /^index$/, /index|idx/)]
  const command = entry.find(({ type }) => /^(any|interface\s*\{\s*\})$/.test(type))?.path ?? unknown
  const first = (expression: string): string => expression.replace("entry", `${log}[0]`)
  const draft = (
    persistent: ReadonlyArray<Field>,
    condition: string,
    start: string | undefined
  ): string => `//go:build lockstep

package ${/^package (\w+)/m.exec(code)?.[1]}

import (
	"testing"

	"${prefix}lockstep"
)

func TestMain(*testing.M) {
	lockstep.Lab{Make: Make, State: func(rf *Raft) (state lockstep.LabState) {
		state.Term = ${integer(fields, /^cur\w*term$/, /^term(id)?$/) ?? unknown}
		state.VotedFor = ${integer(fields, /^voted?(for|to)(id)?$/, /^voted?$/) ?? unknown}
		state.Leader = ${leaderOf(code, fields) ?? unknown}
		state.CommitIndex = ${integer(fields, /^commit(ted)?(index|idx)$/, /commit/) ?? unknown}
		state.SnapshotIndex = ${integer(persistent, snapshotIndex) ?? start ?? 0}
		if state.SnapshotIndex > 0 {
			state.SnapshotTerm = ${integer(persistent, /(snap|include|base).*term/) ?? first(term)}
		}
		for ${condition.startsWith("n ") ? "n" : "_"}, entry := range ${log} {
			if ${condition} {
				state.Log = append(state.Log, lockstep.Entry{Term: ${term}, Value: ${command}})
			}
		}
		return state
	}}.Serve()
}
`
  const drafts = choices.flatMap((persistent) => [
    ...index ? [draft(persistent, `${index} > state.SnapshotIndex`, first(index))] : [],
    ...["n > 0", "n >= 0", "n > 0 || state.SnapshotIndex > 0"].map((it) => draft(persistent, it, undefined))
  ])
  return [...new Set(drafts)]
}
