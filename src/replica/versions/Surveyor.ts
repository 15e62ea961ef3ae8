/**
 * Asks the members which programs they run and how their rehearsals have ended, and answers their questions.
 * `src/shell/control/surveys.ts` has the grammar.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Random from "effect/Random"
import { netstring } from "../../kv/Netstrings.ts"
import type { Index, ServerId } from "../../raft/Server.ts"
import { controlMessages } from "../../shell/control/ControlMessages.ts"
import type { SurveyQuestion, SurveyReport } from "../../shell/control/surveys.ts"
import type { Mail } from "../../shell/Transport.ts"
import { now } from "../../wire/Timer.ts"
import { programText } from "../machine/entries.ts"
import { NewSurvey, Record } from "../machine/Versions.ts"
import type { Program, Survey } from "../machine/Versions.ts"
import { rehearsalText } from "./reports.ts"
import type { Rehearsal } from "./reports.ts"

/** How long a survey waits for answers before it asks again. */
export const askingPeriodMs = 250

/** How long a round lasts. A report is never older, and a member must answer within this time. */
export const roundMs = 2000

/** The part of a leader's question that concerns a migration. */
export interface Question {
  /** The index to rehearse; 0: none. */
  readonly index: Index
  /** Why the group stays at its version. */
  readonly obstacle: string | undefined
}

export const noQuestion: Question = { index: 0, obstacle: undefined }

/** This server's part in rehearsals. */
export interface Rehearsing {
  readonly question: () => Question
  /** Takes each question of another server. The result is `undefined` if the question has no index. */
  readonly answer: (source: ServerId, question: Question) => Rehearsal | undefined
}

export interface Findings extends Survey {
  /** By member, for the index of the question. */
  readonly rehearsals: Readonly<Record<ServerId, Rehearsal>>
}

export interface Surveyor {
  /** By member: a version that the group has in that member's latest snapshot, or below it. The caller sets its own. */
  readonly stored: Map<ServerId, number>
  /** Asks the members, and returns when all have answered again, or after `askingPeriodMs`. */
  readonly ask: (members: ReadonlyArray<ServerId>) => Effect.Effect<Findings>
}

export const makeSurveyor = Effect.fnUntraced(function*(
  id: ServerId,
  own: Program,
  mail: Mail["Service"],
  rehearsing: Rehearsing
): Effect.fn.Return<Surveyor> {
  const clock = yield* Clock.Clock
  // Rounds must differ from those before a restart, whose answers may still arrive.
  const life = yield* Random.next
  const heard = Latch.makeUnsafe()
  const stored = new Map<ServerId, number>()
  let survey = NewSurvey("")
  let [rounds, endsAt] = [0, -Infinity]
  /** A round asks about one index, so that no report of another index counts. */
  let index: Index = 0
  let rehearsals: Findings["rehearsals"] = {}

  const { decode, prefix } = controlMessages.surveys
  const answer = (source: ServerId, { index, obstacle, round }: SurveyQuestion): void => {
    const rehearsal = rehearsing.answer(source, { index, obstacle })
    const more = rehearsal === undefined ? "" : rehearsalText(rehearsal)
    mail.post(source, `${prefix}!${netstring(round)}${programText(own)}${stored.get(id) ?? 0} ${more}`)
  }
  const hear = (source: ServerId, report: SurveyReport): void => {
    const { program, rehearsal, round } = report
    survey = Record(survey, source, round, program)
    stored.set(source, report.stored)
    if (round === survey.round && index > 0 && rehearsal !== undefined)
      rehearsals = { ...rehearsals, [source]: rehearsal }
    heard.openUnsafe()
  }
  mail.listen(({ source, text }) => {
    const message = decode(text)
    if (message?.type === "question") answer(source, message)
    else if (message !== undefined) hear(source, message)
  })

  const next = Effect.suspend(() => {
    heard.closeUnsafe()
    return heard.await
  })
  const ask = Effect.fnUntraced(function*(members: ReadonlyArray<ServerId>) {
    const question = rehearsing.question()
    if (now(clock) >= endsAt || question.index !== index) {
      index = question.index
      rehearsals = {}
      const round = `${life} ${rounds++}`
      survey = Record(NewSurvey(round), id, round, own)
      endsAt = now(clock) + roundMs
    }
    const more = index === 0 ? "" : `${index} ${netstring(question.obstacle ?? "")}`
    for (const member of members) if (member !== id) mail.post(member, `${prefix}?${netstring(survey.round)}${more}`)
    // Each report is a new object.
    const earlier = survey.reports
    const isIncomplete = (): boolean =>
      members.some((member) => member !== id && [undefined, earlier[member]].includes(survey.reports[member]))
    const answers = Effect.whileLoop({ while: isIncomplete, body: () => next, step: () => {} })
    yield* Effect.timeoutOption(answers, askingPeriodMs)
    // A process that was paused must not act on old reports.
    const isFresh = now(clock) < endsAt + askingPeriodMs
    return isFresh ? { ...survey, rehearsals } : { ...NewSurvey(survey.round), rehearsals: {} }
  })
  return { ask, stored }
})
