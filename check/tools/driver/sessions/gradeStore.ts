/** The stage `sessions`: the student's `store.ts` on a run of Raft. */
import type { Adapter } from "../adapter/Adapter.ts"
import { Run } from "../run/Run.ts"
import { grade, type StoreOptions } from "../service/grade.ts"
import type { Service } from "../service/gradeFile.ts"
import { traceHelpers } from "../service/helpers.ts"
import { gradeText, type StoreGrade } from "../service/report.ts"
import type { Wording } from "../service/Stage.ts"
import { blame } from "./blame.ts"
import { situations } from "./met.ts"
import type { StoreMove } from "./schedule.ts"
import { chapter, sections } from "./sections.ts"
import { simpler } from "./simpler.ts"
import type { Store } from "./Store.ts"
import { StoreRun } from "./StoreRun.ts"

const wording: Wording = {
  file: "store.ts",
  chapter,
  sections,
  situations,
  advice: { [sections.reads]: `Chapter 7 has the repair: "A read through the log".` }
}

const publicMethods = "constructor call receive timeout value request apply snapshot restore".split(" ")

/** `raft` must allow restarts and compaction. The caller closes it. */
export const gradeStore = (store: Store, raft: Adapter, options: StoreOptions = {}): Promise<StoreGrade> => {
  traceHelpers([store.Client, store.Server], publicMethods)
  return grade<StoreMove>({
    ...wording,
    begin: async (seed, timeline) =>
      new StoreRun(store, await Run.begin(raft, { servers: 3, seed, aside: [], judgesDeath: false }), timeline),
    simpler,
    blame: (...found) => blame(store, ...found)
  }, options)
}

export const storeText: Service["text"] = (...report) => gradeText(wording, ...report)

export const sessions: Service = {
  file: wording.file,
  exports: { Client: "class", Server: "class" },
  needsRaft: true,
  grade: gradeStore,
  text: storeText
}
