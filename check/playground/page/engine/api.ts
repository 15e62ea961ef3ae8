/**
 * Everything that the page takes from the project. The build bundles this module without the rule files, and the page
 * links it to their current texts. Page code therefore reaches these values through `Rules.engine`, never by an import.
 */
export { entriesOf } from "../../../models/raft/Log.ts"
export { stateProperties, stepProperties } from "../../../models/raft/Properties.ts"
export { figure2, lastIndex, termAt } from "../../../../src/raft/Server.ts"
export * from "../../../models/story/Stepper.ts"
export { outstanding } from "../../../../src/kv/Client.ts"
export { requestIn } from "../../../../src/kv/Encoding.ts"
export { entries as tableEntries } from "../../../../src/kv/Table.ts"
export { Eligible } from "../../../../src/raft/Election.ts"
export { FinishChange } from "../../../../src/raft/Membership.ts"
export { CheckQuorum } from "../../../../src/raft/Replication.ts"
export { configurationIn, entryAt, InForce, Voters } from "../../../../src/raft/Server.ts"
export { mapOf } from "../../../models/story/Answers.ts"
export { differences, lossAt } from "../../search/explanation.ts"
export { runSearch } from "../../search/runSearch.ts"
export { invariantsAt } from "../../search/Space.ts"
export { trialRun } from "../../search/trialRun.ts"
