/** `lockstep/scenario`: a Raft cluster that you drive one event at a time. The stepper also runs in a browser. */
export {
  begin,
  historyOf,
  openScenario,
  openScenarios,
  runScenario,
  ScenarioError,
  scenarioOf,
  ScriptError,
  step,
  Stuck,
  transcriptOf,
  whyNot
} from "../check/models/scenarios/runner/Stepper.ts"
export type {
  Around,
  ClientRead,
  Flight,
  ModelMoment,
  Moment,
  RaftEvent,
  RaftMoment,
  ScenarioResult,
  Tree
} from "../check/models/scenarios/runner/Stepper.ts"
