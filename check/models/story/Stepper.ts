/**
 * The stepper, published as `lockstep/scenario`: runs as trees of immutable moments. `lockstep scenario`, the
 * playground and the tests all use it. It imports nothing of Node, so it runs in a browser.
 */
export { pathTo } from "./Moment.ts"
export type { Around, ClientRead, RaftEvent, RaftMoment } from "./Moment.ts"
export type { Flight } from "./Network.ts"
export { ScenarioError } from "./Parse.ts"
export { firstAnonymousProcess, historyOf, registerKey } from "./RunHistory.ts"
export { mutantOf, openScenario, openScenarios, runScenario, scenarioOf } from "./Scenario.ts"
export type { ScenarioResult, Tree } from "./Scenario.ts"
export { nameOf as messageName, ScriptError } from "./Script.ts"
export { begin, step, whyNot } from "./Step.ts"
export type { Moment } from "./Step.ts"
