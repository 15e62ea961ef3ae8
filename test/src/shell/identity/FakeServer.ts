/** A fake server, reduced to its disk identity: it starts, meets peers as the transport permits, and exits. */
import { Effect, Exit, References, Scope } from "effect"
import { keep } from "../../../../src/shell/identity/IdentityStore.ts"
import type { IdentityStore, IdentityStoreOptions } from "../../../../src/shell/identity/IdentityStore.ts"
import { noLog } from "../../../../src/shell/identity/RecordedEnd.ts"
import type { Log } from "../../../../src/shell/identity/RecordedEnd.ts"
import { ForgetfulDisk } from "../../../../check/runs/simulation/disk/ForgetfulDisk.ts"

export const three = ["s1", "s2", "s3"]

export const silently = <A, E>(effect: Effect.Effect<A, E>): Promise<A> =>
  Effect.runPromise(Effect.provideService(effect, References.MinimumLogLevel, "None"))

/** A server's life with a disk; `file` tells the disk's file from copies of it. */
export class FakeServer {
  readonly id: string
  readonly disk: ForgetfulDisk
  readonly standing: IdentityStore
  readonly #scope: Scope.Closeable

  private constructor(id: string, disk: ForgetfulDisk, standing: IdentityStore, scope: Scope.Closeable) {
    this.id = id
    this.disk = disk
    this.standing = standing
    this.#scope = scope
  }

  static async begin(
    id: string,
    disk = new ForgetfulDisk(),
    file = "its own",
    options: Partial<IdentityStoreOptions> = {}
  ): Promise<FakeServer> {
    const scope = Scope.makeUnsafe()
    const keeper = keep(disk, () => Effect.succeed(file), { id, founders: [three], hasData: false, ...options })
    return new FakeServer(id, disk, await silently(Scope.provide(keeper, scope)), scope)
  }

  get counts(): boolean {
    return !this.standing.own.blank
  }

  /** Dials the other one: why one of them refuses the other. */
  async dial(other: FakeServer): Promise<string | undefined> {
    return await silently(other.standing.meet({ ...this.standing.own, id: this.id }))
      ?? await silently(this.standing.welcomed({ ...other.standing.own, id: other.id }))
  }

  /** Starts with this folder of one of its groups, whose files have such a name: whether it may be used. */
  holds(group: string, part: ForgetfulDisk, file = "its own", log: Log = noLog): Promise<boolean> {
    return silently(Scope.provide(this.standing.holds(group, part, () => Effect.succeed(file), log), this.#scope))
  }

  stop(): Promise<void> {
    return Effect.runPromise(Scope.close(this.#scope, Exit.void))
  }
}
