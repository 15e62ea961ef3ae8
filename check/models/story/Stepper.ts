/** The one interpreter of scenario commands. */
import type { Operation } from "../../tools/linearizability/history/History.ts"
import type { Around, RaftMoment } from "./Moment.ts"

export type { Around, ClientRead, Flight, RaftEvent, RaftMoment } from "./Moment.ts"
export type Moment = RaftMoment
export interface Tree {
  readonly moment: Moment
  readonly comment?: string
  readonly children: ReadonlyArray<Tree>
}
const pending = (): never => {
  throw new Error("not implemented")
}
export const begin: (setup: ReadonlyArray<string>) => Moment = pending
export const step: <M extends Moment>(m: M, command: string, around?: Around) => Array<M> = pending
export const whyNot: (m: Moment, command: string) => string | undefined = pending
export const messageName: (m: RaftMoment, position: number) => string = pending
export const historyOf: (m: RaftMoment) => ReadonlyArray<Operation> = pending
export const scenarioOf: (m: Moment) => string = pending
/** The first tree of the text; `openScenarios` gives one for each `servers`. */
export const openScenario: (text: string, file?: string) => Tree = pending
export const openScenarios: (text: string, file?: string) => ReadonlyArray<Tree> = pending
