// Goal: whatever happens to the directories of a minority, a server that counts in a quorum has all that it promised.
// Method: random runs of identity stores whose disks are wiped, copied, moved, rolled back and replaced. A promise is a
// number stored beside the identity.
import { Effect, Exit } from "effect"
import { expect, test } from "vitest"
import { Random } from "../../../../check/tools/support/Random.ts"
import { ForgetfulDisk } from "../../../../check/runs/simulation/disk/ForgetfulDisk.ts"
import { FakeServer, silently } from "./FakeServer.ts"

/** Where servers are looked for. */
interface Seat {
  id: string
  disk: ForgetfulDisk
  /** Tells the disk's file from those of its copies. */
  file: string
  life: FakeServer | undefined
  /** By this id, with all of its disks. */
  promised: number
  /** It has another disk than the one that counted, or an older one, and doesn't count yet. */
  lost: boolean
  copy: { readonly id: string; readonly disk: ForgetfulDisk } | undefined
}

const promises = "promises"
const promisesOn = (disk: ForgetfulDisk): number => disk.files.includes(promises) ? disk.get(promises).length : 0

class Run {
  readonly #random: Random
  readonly #first: ReadonlyArray<string>
  readonly #seats: ReadonlyArray<Seat>
  readonly counts: Record<string, number> = {}
  #files = 0

  constructor(servers: number, seed: number) {
    this.#random = new Random(seed)
    this.#first = Array.from({ length: servers }, (_, n) => `s${n + 1}`)
    this.#seats = this.#first.map((id) => ({
      id,
      disk: new ForgetfulDisk(),
      file: this.#file(),
      life: undefined,
      promised: 0,
      lost: false,
      copy: undefined
    }))
  }

  #file(): string {
    return `file ${++this.#files}`
  }

  #count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1
  }

  async run(events: number): Promise<void> {
    for (let n = 0; n < events; n++) {
      const seat = this.#random.of(this.#seats)
      await (seat.life === undefined ? this.#rest(seat) : this.#work(seat, seat.life))
      for (const { id, life, promised } of this.#seats) {
        if (life?.counts) expect([id, promisesOn(life.disk)], `after event ${n}`).toEqual([id, promised])
      }
    }
  }

  /** What the log says once there are other ids than at first. */
  async #start(seat: Seat): Promise<void> {
    const isFirst = this.#first.includes(seat.id)
    seat.life = await FakeServer.begin(seat.id, seat.disk, seat.file, { founders: isFirst ? [this.#first] : [] })
    await this.#tell(seat.life)
    this.#count("starts")
  }

  /** Who votes, by the log; a new disk does once it has counted. */
  async #tell(life: FakeServer): Promise<void> {
    if (this.#seats.every(({ id }) => this.#first.includes(id))) return
    const voters = this.#seats.filter(({ id, lost }) => this.#first.includes(id) || !lost).map(({ id }) => id)
    await silently(life.standing.goBy({ voters: [voters], changed: true }))
  }

  async #tellAll(): Promise<void> {
    for (const { life } of this.#seats) if (life !== undefined) await this.#tell(life)
  }

  /** Whether another one may lose its disk: the cluster can do without fewer than half. */
  #maySpare(seat: Seat): boolean {
    return seat.lost || 2 * (this.#seats.filter(({ lost }) => lost).length + 1) < this.#seats.length
  }

  async #rest(seat: Seat): Promise<void> {
    const chance = this.#random.below(10)
    if (chance < 6 || seat.disk.files.length === 0) return this.#start(seat)
    if (chance === 6) seat.copy = { id: seat.id, disk: seat.disk.copy() }
    if (chance === 7 && this.#maySpare(seat)) {
      seat.disk = new ForgetfulDisk()
      seat.lost = true
      return this.#count("wiped")
    }
    if (chance === 8 && seat.copy?.id === seat.id && this.#maySpare(seat)) {
      seat.disk = seat.copy.disk.copy()
      seat.file = this.#file()
      seat.lost = true
      return this.#count("put back")
    }
    if (chance === 9) {
      seat.disk = seat.disk.copy()
      seat.file = this.#file()
      this.#count("moved")
    }
  }

  async #work(seat: Seat, life: FakeServer): Promise<void> {
    const chance = this.#random.below(20)
    if (chance === 0) {
      if (this.#random.below(2) === 0) await life.stop()
      else seat.disk = seat.disk.powerCut((n) => this.#random.below(n))
      seat.life = undefined
    } else if (chance === 1) seat.copy = { id: seat.id, disk: seat.disk.copy() }
    else if (chance === 2 && !life.counts && seat.lost) await this.#replace(seat, life)
    else await this.#meet(seat, life)
  }

  async #meet(seat: Seat, life: FakeServer): Promise<void> {
    const other = this.#random.of(this.#seats)
    if (other === seat || other.life === undefined) return
    const refused = await life.dial(other.life)
    if (refused !== undefined) return this.#count("refused")
    if (!life.counts) return
    if (seat.lost) {
      this.#count("counts again")
      seat.lost = false
      await this.#tellAll()
    }
    seat.promised++
    seat.disk.put(promises, Buffer.alloc(promisesOn(seat.disk) + 1))
    this.#count("promises")
  }

  async #replace(seat: Seat, life: FakeServer): Promise<void> {
    const [place, disk = "1"] = seat.id.split(".")
    const id = `${place}.${Number(disk) + 1}`
    expect(await silently(life.standing.adopt(id))).toBe(true)
    await life.stop()
    seat.id = id
    seat.promised = 0
    seat.disk.put(promises, Buffer.alloc(0))
    await this.#start(seat)
    await this.#tellAll()
    this.#count("replaced")
  }
}

test.each([3, 5])(
  "an admitted server has all its promises, under random disk faults among %d servers",
  async (servers) => {
    const counts: Record<string, number> = {}
    for (let seed = 1; seed <= 100; seed++) {
      const run = new Run(servers, seed)
      const exit = await Effect.runPromise(Effect.exit(Effect.promise(() => run.run(200))))
      if (Exit.isFailure(exit)) throw new Error(`seed ${seed}`, { cause: exit.cause })
      for (const [name, n] of Object.entries(run.counts)) counts[name] = (counts[name] ?? 0) + n
    }
    // Else they say nothing.
    for (const fate of ["moved", "put back", "wiped", "replaced", "counts again"])
      expect([fate, counts[fate]! >= 25]).toEqual([fate, true])
  }
)
