/**
 * Lets further threads expand nodes of the queue before the search comes to them. The search keeps its order and never
 * waits: it expands each node for which it has no report that all is well. So its finding is that of one thread.
 */
import type { Finding, Watch } from "../finding/index.ts"
import type { Frontier } from "./Frontier.ts"
import type { Setup } from "./setUp.ts"
import { endAt, ThreadsDisagree } from "./jobs.ts"
import type { Report, Thread, Threads } from "./jobs.ts"
import { learnedBy } from "./learned.ts"
import { Reached } from "./Reached.ts"

/** The search looks for reports after so many nodes. */
const nodesPerLook = 16
const [smallestJob, largestJob] = [8, 128]
/** A thread has so many jobs at a time, and the search keeps the nodes of so many for itself before a new one. */
const [jobsPerThread, ownJobs] = [3, 8]
/** A job that needs more calls than this for each node, only to make its states, is not worth sending. */
const movesPerNode = 24

const unused = "no result of another thread could be used"

interface Sent {
  readonly first: number
  readonly end: number
  readonly thread: Thread
  report?: Report
}

export class Lookahead<S extends object> {
  reached: Reached | undefined
  /** The place in the records that `recordsOf` has returned. */
  at = 0
  private readonly setup: Setup<S>
  private readonly threads: Threads
  private readonly startTime: number
  /** The jobs of each thread that have no report yet. */
  private pending: ReadonlyMap<Thread, Array<Sent>> | undefined
  /** The jobs that the search has not passed, by their order in the queue. */
  private readonly sent: Array<Sent> = []
  private readonly used = new Set<Thread>()
  /** The node whose record is at `at`. */
  private atNode = -1
  private wasWide = false
  /** The latest reason why the threads are of no use. */
  private obstacle: string | undefined
  private nextLook = 0
  private nextOffer = 0
  private learned: string | undefined
  /** The nodes of the audit's sample, and how many of them each thread has got. */
  private readonly sampled: Array<number> = []
  private readonly sampledFor = new Map<Thread, number>()

  constructor(setup: Setup<S>, threads: Threads) {
    this.setup = setup
    this.threads = threads
    this.startTime = performance.now() + threads.delayMs
  }

  /** Whether a report has counted. */
  get wasUsed(): boolean {
    return this.used.size > 0
  }

  /** Why no report has counted, unless the search was too short for one. */
  get whyAlone(): string | undefined {
    const failure = this.pending?.keys().map((thread) => thread.failure()).find(Boolean)
    return this.wasUsed ? undefined : failure ?? this.obstacle
  }

  /** Starts the threads once the search has run for long enough, and its queue has nodes to share. */
  startIfDue(frontier: Frontier<S>): void {
    if (this.pending !== undefined) return
    const isWide = frontier.size - frontier.node >= smallestJob * (ownJobs + jobsPerThread)
    this.wasWide ||= isWide
    if (performance.now() < this.startTime) return
    this.obstacle = this.wasWide ? undefined : "too few states have the same depth"
    if (!isWide) return
    const threads = this.threads.start()
    if (typeof threads === "string") this.obstacle = threads
    else this.reached = new Reached()
    this.pending = new Map(typeof threads === "string" ? [] : threads.map((thread) => [thread, []]))
  }

  /** The records that have one for the latest node, if a valid report has come. */
  recordsOf(frontier: Frontier<S>): Int32Array | undefined {
    const { sent } = this
    const node = frontier.node
    if (node >= this.nextLook) this.look(frontier)
    while (sent.length > 0 && sent[0]!.end <= node) {
      const passed = sent.shift()!
      if (this.hasFailed(passed)) throw new ThreadsDisagree()
      if (passed.report !== undefined) this.obstacle = unused
    }
    const job = sent[0]
    const records = job?.report?.records
    if (records === undefined || node < job!.first || job!.report!.learned !== this.learnedNow()) return undefined
    if (this.atNode < job!.first) [this.atNode, this.at] = [job!.first, 0]
    for (; this.atNode < node; this.atNode++) this.at = records[this.at + endAt]!
    this.used.add(job!.thread)
    return records
  }

  /** Must be called after the search has expanded a node itself. */
  noteExpanded(node: number): void {
    this.learned = undefined
    if (this.sampled.length < this.setup.checks.twin.sample.states.length) this.sampled.push(node)
  }

  /** Lets the threads whose reports were used repeat their samples, while `audit` does that for the search. */
  async audited(finding: Finding, watch: Watch, audit: () => Promise<Finding>): Promise<Finding> {
    if (finding.behaviour !== undefined || (finding.limit ?? "maxDepth") !== "maxDepth") return audit()
    const results = Promise.all(Array.from(this.used, (thread) => thread.audit()))
    const audited = await audit()
    const ended = await watch.race(results, () => finding.counts)
    if ("stopped" in ended) return ended.stopped
    if (ended.value.includes(false) || this.sent.some((job) => this.hasFailed(job))) throw new ThreadsDisagree()
    return audited
  }

  /** A search that has passed such a job has not met the violation or the error of its helper. */
  private hasFailed({ report }: Sent): boolean {
    return report !== undefined && report.records === undefined && report.learned === this.learnedNow()
  }

  private learnedNow(): string {
    return this.learned ??= learnedBy(this.setup)
  }

  private look(frontier: Frontier<S>): void {
    this.nextLook = frontier.node + nodesPerLook
    for (const [thread, jobs] of this.pending ?? []) {
      for (let report; jobs.length > 0 && (report = thread.receive());) {
        const job = jobs.shift()!
        job.report = report
        if (job.end <= frontier.node) this.obstacle = unused
      }
      while (jobs.length < jobsPerThread && this.offer(frontier, thread, jobs));
    }
  }

  private offer(frontier: Frontier<S>, thread: Thread, jobs: Array<Sent>): boolean {
    const { node: head, size: queueEnd } = frontier
    if (head < this.nextOffer) return false
    const share = Math.floor((queueEnd - head) / (ownJobs + jobsPerThread * this.pending!.size))
    const size = Math.max(smallestJob, Math.min(largestJob, share))
    const given = this.sent.reduce((sum, { end, first }) => sum + Math.max(0, end - Math.max(first, head)), 0)
    const first = Math.max(this.sent.at(-1)?.end ?? 0, head + given + ownJobs * size)
    const end = first + size
    if (end > queueEnd) return false
    const paths = frontier.pathsTo(Array.from({ length: size }, (_, k) => first + k), movesPerNode * size)
    if (paths === undefined) {
      this.obstacle = "its paths are too long to share"
      this.nextOffer = head + movesPerNode * size
      return false
    }
    const sample = this.sampled.slice(this.sampledFor.get(thread))
    this.sampledFor.set(thread, this.sampled.length)
    thread.send({
      first,
      paths,
      repeats: Array.from({ length: size }, (_, k) => frontier.isRepeat(first + k)),
      sample: frontier.pathsTo(sample, Infinity)!,
      learned: this.learnedNow(),
      reached: this.reached!.memory
    })
    jobs.push({ first, end, thread })
    this.sent.push(jobs.at(-1)!)
    return true
  }
}
