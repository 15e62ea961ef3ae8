/**
 * Everything that the page takes from the project. The build bundles this module without the rule files, and the page
 * links it to their current texts. Page code therefore reaches these values through `Rules.engine`, never by an import.
 */
export { entriesOf } from "../../../models/raft/Log.ts"
export { stateProperties, stepProperties } from "../../../models/raft/Properties.ts"
export { figure2, lastIndex, termAt } from "../../../../src/raft/Server.ts"
