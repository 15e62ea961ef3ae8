import { describe, expect, it } from "vitest"
import type { Moment, RaftMoment } from "../../../check/models/scenarios/runner/Stepper.ts"
import { networkMarksOf } from "../../../check/playground/page/stage/networkMarks.ts"
import { long } from "../../support/long.ts"
import { lessonIds, paragraphsOf } from "./paragraphs.ts"

const marksAt = (m: RaftMoment, since: number): ReadonlyArray<string> =>
  networkMarksOf(m, since).map(({ flight: { position }, kind }) =>
    `${kind} ${m.sent[position]!.source}->${m.sent[position]!.dest}`
  )

describe("the marks on the network", () => {
  it.each([
    ["an ignored request, not the losses before it", "08b-pre-vote", 2, ["ignored s3->s1", "ignored s3->s2"]],
    ["no loss from before the network healed", "08a-disruption", 2, []],
    ["no loss on a link whose next message arrived", "06a-figure-8", 14, []],
    ["a loss that the text describes", "00b-copies", 2, ["lost s1->s3"]]
  ])("show %s", (_, id, paragraph, marks) => {
    const { m, since } = paragraphsOf<RaftMoment>(id)[paragraph]!
    expect(marksAt(m, since)).toEqual(marks)
  })

  it("show a loss or an ignored request only where the text or a partition explains it", long, () => {
    const words = { lost: /\blos[te]|reaches (only|nobody|anyone)|crashes|without s\d/, ignored: /ignore/ }
    const unexplained = lessonIds.flatMap((id) =>
      paragraphsOf<Moment>(id).filter(({ m, since, text }) =>
        m.kind === "raft" && m.partition.length === 0
        && networkMarksOf(m, since).some(({ kind }) => !words[kind].test(text))
      ).map(({ text }) => `${id}: ${text}`)
    )
    expect(unexplained).toEqual([])
  })
})
