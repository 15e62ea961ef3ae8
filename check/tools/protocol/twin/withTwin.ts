/** Runs a search on a twin so that its finding is true of plain Node. */
import { withNotes } from "../finding/index.ts"
import type { Finding, Watch } from "../finding/index.ts"
import { NeedsPlainObjects } from "./Machine.ts"
import type { Plain } from "./Plain.ts"
import { DependsOnPath, PlainTwin } from "./PlainTwin.ts"
import type { Protocol } from "./Protocol.ts"
import { Replay } from "./Replay.ts"
import { ShapedTwin } from "./ShapedTwin.ts"
import { Twin } from "./Twin.ts"

const namesOf = <S extends object>(callers: Twin<S>["callers"]): string => callers.map(({ name }) => name).join(", ")

/** Adds what the calls of the actions have shown. */
export const concluded = <S extends object>(plain: Plain<S>, finding: Finding): Finding => {
  const { callers } = plain
  if (finding.verdict === "undecided" || finding.behaviour !== undefined) return withNotes(finding, plain.notes)
  const silent = callers.filter(({ returnedUndefined }) => returnedUndefined)
  const noted = withNotes(finding, [
    ...plain.notes,
    ...callers.flatMap(({ notes }) => notes),
    ...silent.length === 0 ? [] : [`returned undefined, which counts as not enabled: ${namesOf(silent)}`]
  ])
  const suspects = silent.filter(({ isSuspect }) => isSuspect)
  if (finding.verdict !== "holds" || suspects.length === 0) return noted
  const title = `${namesOf(suspects)}: never enabled, with the result undefined; add the return, or return false`
  return { ...noted, verdict: "undecided", title }
}

const replayed = async <S extends object>(twin: Twin<S>, watch: Watch, finding: Finding): Promise<Finding> => {
  // The search has confirmed a behaviour. Every other verdict is about the whole graph.
  if (finding.verdict === "undecided" || finding.behaviour !== undefined) return concluded(twin.plain, finding)
  const replay = new Replay(twin).all()
  for (let progress = replay.next();; progress = replay.next()) {
    if (progress.done) return concluded(twin.plain, withNotes(finding, progress.value))
    const stopped = watch.isDue() && await watch.check(finding.counts)
    if (stopped) return stopped
  }
}

/**
 * `search` must call `confirm` with the states of a counterexample. It is called again if the twin's functions behave
 * differently on plain objects. If they also depend on the path to a state, the twin is refused, unless `maySplit`
 * allows a third search, in which equal states may have different numbers.
 */
export const withTwin = async <S extends object>(
  protocol: Protocol<S>,
  watch: Watch,
  search: (twin: Twin<S>) => Promise<Finding>,
  maySplit = false
): Promise<Finding> => {
  const run = async (twin: Twin<S>): Promise<Finding> => {
    try {
      return await replayed(twin, watch, await search(twin))
    } catch (error) {
      // The next search starts from the same objects.
      if (error instanceof NeedsPlainObjects || error instanceof DependsOnPath) twin.refuseChangedInit()
      throw error
    }
  }
  const first = new Twin(protocol)
  try {
    return await run(first)
  } catch (error) {
    if (!(error instanceof NeedsPlainObjects)) throw error
  }
  const plain = new PlainTwin(protocol)
  plain.readsShapes = first.readsShapes
  try {
    return await run(plain)
  } catch (error) {
    if (!(error instanceof DependsOnPath && maySplit)) throw error
    const twin = new ShapedTwin(protocol, error, plain.stepCount)
    const note = `equal states are counted apart where Node can distinguish them, because ${error.message}`
    return concluded(twin.plain, withNotes(await search(twin), [note]))
  }
}
