/**
 * The order of optimistic commands on one server. Each key has a linked list of its jobs, in the order of their arrival,
 * and a job stays in its lists until its batch ends. So no job overtakes another on the same key, and a step takes time
 * only for the keys of its own jobs, however many others wait.
 */
import type { Bytes } from "../../wire/Resp.ts"

export interface Queueable {
  /** All keys that the job may read or write. */
  readonly keys: ReadonlyArray<Bytes>
  /** The approximate number of bytes that the job may write. */
  readonly weight: number
}

interface Entry<J> {
  readonly job: J
  readonly links: Array<Link<J>>
  /** The number of its keys that have an earlier job. */
  blockedKeys: number
  hasBegun: boolean
}

/** A job's position in the list of one key. */
interface Link<J> {
  readonly key: Bytes
  readonly entry: Entry<J>
  previous: Link<J> | undefined
  next: Link<J> | undefined
}

/** The maximum size of a batch, in bytes and in jobs. */
const maxBatch = { weight: 2 ** 20, jobs: 1024 }

export class JobQueue<J extends Queueable> {
  readonly #entries = new Map<J, Entry<J>>()
  readonly #lastLinks = new Map<Bytes, Link<J>>()
  /** The jobs that have not begun, and have no earlier job on any key. */
  readonly #ready = new Set<Entry<J>>()

  /** Adds a job. Returns true if its keys are free: the job has then begun, as a batch of its own. */
  add(job: J): boolean {
    const entry: Entry<J> = { job, links: [], blockedKeys: 0, hasBegun: false }
    for (const key of job.keys) {
      const previous = this.#lastLinks.get(key)
      if (previous?.entry === entry) continue
      const link: Link<J> = { key, entry, previous, next: undefined }
      entry.links.push(link)
      this.#lastLinks.set(key, link)
      if (previous === undefined) continue
      previous.next = link
      entry.blockedKeys++
    }
    this.#entries.set(job, entry)
    entry.hasBegun = entry.blockedKeys === 0
    return entry.hasBegun
  }

  /** Removes a job unless it has begun, and returns whether it did. */
  withdraw(job: J): boolean {
    if (this.#entries.get(job)?.hasBegun !== false) return false
    this.#remove(job)
    return true
  }

  /** Frees the keys of a batch that has ended. */
  finish(batch: ReadonlyArray<J>): void {
    for (const job of batch) this.#remove(job)
  }

  /** Begins a batch for each job whose keys have become free. */
  beginBatches(): ReadonlyArray<ReadonlyArray<J>> {
    if (this.#ready.size === 0) return []
    const batches = [...this.#ready].map((first) => this.#beginBatch(first))
    this.#ready.clear()
    return batches
  }

  /** A job joins the batch if it fits, and if all earlier jobs on its keys have joined. */
  #beginBatch(first: Entry<J>): ReadonlyArray<J> {
    const batch = [first]
    const unblockedKeys = new Map<Entry<J>, number>()
    let { weight } = first.job
    for (const member of batch) {
      member.hasBegun = true
      for (const { next } of member.links) {
        if (next === undefined) continue
        const { entry } = next
        const unblocked = (unblockedKeys.get(entry) ?? 0) + 1
        unblockedKeys.set(entry, unblocked)
        if (unblocked < entry.blockedKeys) continue
        if (batch.length === maxBatch.jobs || weight + entry.job.weight > maxBatch.weight) continue
        weight += entry.job.weight
        batch.push(entry)
      }
    }
    return batch.map(({ job }) => job)
  }

  #remove(job: J): void {
    const entry = this.#entries.get(job)!
    this.#entries.delete(job)
    this.#ready.delete(entry)
    for (const { key, next, previous } of entry.links) {
      if (previous !== undefined) previous.next = next
      if (next !== undefined) {
        next.previous = previous
        if (previous === undefined && --next.entry.blockedKeys === 0 && !next.entry.hasBegun)
          this.#ready.add(next.entry)
      } else if (previous === undefined) this.#lastLinks.delete(key)
      else this.#lastLinks.set(key, previous)
    }
  }
}
