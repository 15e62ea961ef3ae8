/**
 * The stepper: runs as trees of immutable moments. `lockstep scenario`, the playground and `lockstep/scenario` all use
 * it. It imports nothing of Node, so it runs in a browser.
 */
export type { ModelMoment } from "./ModelRun.ts"
export { pathTo } from "../story/Moment.ts"
export type { Around, ClientRead, RaftEvent, RaftMoment } from "../story/Moment.ts"
export type { Flight } from "../story/Network.ts"
export { ScenarioError, Stuck } from "../story/Parse.ts"
export { firstAnonymousProcess, historyOf, registerKey } from "../story/RunHistory.ts"
export { mutantOf, openScenario, openScenarios, runScenario, scenarioOf } from "./Scenario.ts"
export type { ScenarioResult, Tree } from "./Scenario.ts"
export { nameOf as messageName, ScriptError } from "../story/Script.ts"
export { begin, step, whyNot } from "./ScenarioStep.ts"
export type { Moment } from "./ScenarioStep.ts"
export { transcriptOf } from "./Transcript.ts"
