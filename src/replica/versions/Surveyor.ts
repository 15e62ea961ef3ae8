/**
 * Asks the members which programs they run, and answers their questions.
 *
 *     letter = "^?" round | "^!" round program stored?     in the tokens of `src/kv/Netstrings.ts`
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Random from "effect/Random"
import { netstring, Reader } from "../../kv/Netstrings.ts"
import type { ServerId } from "../../raft/Server.ts"
import type { Letter, Mail } from "../../shell/Transport.ts"
import { now } from "../../wire/Timer.ts"
import { programText, readProgram } from "../machine/entries.ts"
import { NewSurvey, Record } from "../machine/Versions.ts"
import type { Program, Survey } from "../machine/Versions.ts"

/** How long a survey waits for answers before it asks again. */
export const askingPeriodMs = 250

/** How long a round lasts. A report is never older, and a member must answer within this time. */
export const roundMs = 2000

export interface Surveyor {
  /** By member: a version that the group has in that member's latest snapshot, or below it. The caller sets its own. */
  readonly stored: Map<ServerId, number>
  /** Asks the members, and returns when all have answered again, or after `askingPeriodMs`. */
  readonly ask: (members: ReadonlyArray<ServerId>) => Effect.Effect<Survey>
}

export const makeSurveyor = Effect.fnUntraced(function*(
  id: ServerId,
  own: Program,
  mail: Mail["Service"]
): Effect.fn.Return<Surveyor> {
  const clock = yield* Clock.Clock
  // Rounds must differ from those before a restart, whose answers may still arrive.
  const life = yield* Random.next
  const heard = Latch.makeUnsafe()
  const stored = new Map<ServerId, number>()
  let survey = NewSurvey("")
  let [rounds, endsAt] = [0, -Infinity]

  const hear = ({ source, text }: Letter): void => {
    const reader = new Reader(text.slice(2))
    const round = reader.text()
    if (text[1] === "?") mail.post(source, `^!${netstring(round)}${programText(own)}${stored.get(id) ?? 0} `)
    if (text[1] !== "!") return
    survey = Record(survey, source, round, readProgram(reader))
    if (!reader.done) stored.set(source, reader.number())
    heard.openUnsafe()
  }
  mail.listen((letter) => {
    if (letter.text[0] !== "^") return
    try {
      hear(letter)
    } catch {
      // A letter of a later format counts as lost.
    }
  })

  const next = Effect.suspend(() => {
    heard.closeUnsafe()
    return heard.await
  })
  const ask = Effect.fnUntraced(function*(members: ReadonlyArray<ServerId>) {
    if (now(clock) >= endsAt) {
      const round = `${life} ${rounds++}`
      survey = Record(NewSurvey(round), id, round, own)
      endsAt = now(clock) + roundMs
    }
    for (const member of members) if (member !== id) mail.post(member, `^?${netstring(survey.round)}`)
    // Each report is a new object.
    const earlier = survey.reports
    const isIncomplete = (): boolean =>
      members.some((member) => member !== id && [undefined, earlier[member]].includes(survey.reports[member]))
    const answers = Effect.whileLoop({ while: isIncomplete, body: () => next, step: () => {} })
    yield* Effect.timeoutOption(answers, askingPeriodMs)
    // A process that was paused must not act on old reports.
    return now(clock) < endsAt + askingPeriodMs ? survey : NewSurvey(survey.round)
  })
  return { ask, stored }
})
