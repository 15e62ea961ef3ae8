/** `lockstep/raft`: the Raft core, as pure functions. */
export { AdvanceCommitIndex, Apply, KnowsCommitted } from "../src/raft/Commit.ts"
export {
  BecomeLeader,
  Campaign,
  Electors,
  Eligible,
  Follow,
  HandlePreVoteRequest,
  HandlePreVoteResponse,
  HandleRequestVoteRequest,
  HandleRequestVoteResponse,
  HasLeases,
  HearsLeader,
  LeaderContactLost,
  StepDown,
  Timeout,
  UpdateTerm,
  UpToDate
} from "../src/raft/Election.ts"
export { ChangeMembers, ConfigurationIsCommitted, Configure, FinishChange } from "../src/raft/Membership.ts"
export {
  Accept,
  AppendEntries,
  Conflict,
  InstallSnapshot,
  PreVote,
  Received,
  Refuse,
  RequestPreVote,
  RequestVote,
  TimeoutNow,
  Vote
} from "../src/raft/Message.ts"
export type {
  AppendEntriesRequest,
  AppendEntriesResponse,
  InstallSnapshotRequest,
  InstallSnapshotResponse,
  Message,
  PreVoteRequest,
  PreVoteResponse,
  RequestVoteRequest,
  RequestVoteResponse,
  Step,
  TimeoutNowRequest
} from "../src/raft/Message.ts"
export { Dead, Handle, Heard, Restart } from "../src/raft/Raft.ts"
export { Confirmed, HoldsLease, ReadIndex } from "../src/raft/Read.ts"
export type { Read } from "../src/raft/Read.ts"
export { BeginRound, RoundIndex, Told, Vouched } from "../src/raft/ReadRound.ts"
export type { ReadRound } from "../src/raft/ReadRound.ts"
export {
  Answered,
  BackUp,
  batchEnd,
  CheckQuorum,
  ClientRequest,
  ExceedsWindow,
  Extend,
  firstNew,
  firstOfTerm,
  Full,
  HandleAppendEntriesRequest,
  HandleAppendEntriesResponse,
  HeartbeatTimeout,
  Matched,
  Probe,
  Replicate
} from "../src/raft/Replication.ts"
export {
  compact,
  Configuration,
  configurationAt,
  configurationIn,
  configurationIndex,
  configurationOf,
  entriesFrom,
  entryAt,
  figure2,
  forAll,
  InForce,
  InitServer,
  IsQuorum,
  lastIndex,
  lastTerm,
  Meet,
  Members,
  namedBy,
  NoConfiguration,
  NoPartial,
  Peers,
  replaceAfter,
  Size,
  sizeOf,
  termAt,
  Voters
} from "../src/raft/Server.ts"
export type {
  Entry,
  Index,
  Log,
  Named,
  PartialSnapshot,
  Places,
  Role,
  Server,
  ServerId,
  Settings,
  Snapshot,
  Term
} from "../src/raft/Server.ts"
export {
  HandleInstallSnapshotRequest,
  HandleInstallSnapshotResponse,
  Install,
  TakeSnapshot
} from "../src/raft/Snapshot.ts"
export { HandleTimeoutNowRequest, TransferLeadership } from "../src/raft/Transfer.ts"
export { CountSaved, MaySendUnsaved, Uncounted } from "../src/raft/Unsaved.ts"
export { ConfirmedBy, Ticket, Vouches } from "../src/raft/Vouch.ts"
export {
  Actions,
  Batches,
  BeginRead,
  Fold,
  InitGhost,
  MachineAt,
  receiveAction,
  Remember,
  Settle
} from "../src/raft/World.ts"
export type { Bounds, Ghost, Left } from "../src/raft/World.ts"
