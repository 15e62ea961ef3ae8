/** The parts that `replicate` has assembled. The replica's interface and its shutdown work on them. */
import type { Transport } from "../Transport.ts"
import type { Core } from "./Core.ts"
import type { DiskWatch } from "./DiskWatch.ts"
import type { Loop } from "./Loop.ts"
import type { Mailbox } from "./Mailbox.ts"
import type { Output } from "./Output.ts"
import type { ReadRounds } from "./ReadRounds.ts"
import type { Refusals } from "./Refusals.ts"
import type { Supervisor } from "./Supervisor.ts"
import type { Writer } from "./Writer.ts"

export interface Parts<State, Request, Reply> {
  readonly mailbox: Mailbox<Request, Reply>
  readonly core: Core<State, Request, Reply>
  readonly loop: Loop<State, Request, Reply>
  readonly rounds: ReadRounds
  readonly refusals: Refusals<State, Request, Reply>
  readonly output: Output
  readonly writer: Writer
  readonly disk: DiskWatch
  readonly transport: Transport["Service"]
  readonly supervisor: Supervisor
}
