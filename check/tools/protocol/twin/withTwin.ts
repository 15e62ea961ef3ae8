/** Runs a search on a twin so that its finding is true of plain Node. */
import { withNotes } from "../finding/index.ts"
import type { Finding, Watch } from "../finding/index.ts"
import { NeedsPlainObjects } from "./Machine.ts"
import { Twin } from "./Twin.ts"
import { PlainTwin } from "./PlainTwin.ts"
import type { Protocol } from "./Protocol.ts"
import { Replay } from "./Replay.ts"

const replayed = async <S extends object>(twin: Twin<S>, watch: Watch, finding: Finding): Promise<Finding> => {
  // The search has confirmed a behaviour. Every other verdict is about the whole graph.
  if (finding.verdict === "undecided" || finding.behaviour !== undefined) return withNotes(finding, twin.plain.notes)
  const replay = new Replay(twin).all()
  let progress = replay.next()
  for (; !progress.done; progress = replay.next()) {
    const stopped = watch.isDue() && await watch.check(finding.counts)
    if (stopped) return stopped
  }
  const names = (callers: Twin<S>["callers"]): string => callers.map(({ name }) => name).join(", ")
  const silent = twin.callers.filter(({ returnedUndefined }) => returnedUndefined)
  const noted = withNotes(finding, [
    ...twin.plain.notes,
    ...silent.length === 0 ? [] : [`returned undefined, which counts as not enabled: ${names(silent)}`],
    ...progress.value
  ])
  const suspects = silent.filter(({ isSuspect }) => isSuspect)
  if (finding.verdict !== "holds" || suspects.length === 0) return noted
  const title = `${names(suspects)}: never enabled, with the result undefined; add the return, or return false`
  return { ...noted, verdict: "undecided", title }
}

/**
 * `search` must call `confirm` with the states of a counterexample. If the twin's functions behave differently on plain
 * objects, `search` is called a second time, with a twin that uses those.
 */
export const withTwin = async <S extends object>(
  protocol: Protocol<S>,
  watch: Watch,
  search: (twin: Twin<S>) => Promise<Finding>
): Promise<Finding> => {
  const twin = new Twin(protocol)
  try {
    return await replayed(twin, watch, await search(twin))
  } catch (error) {
    if (!(error instanceof NeedsPlainObjects)) throw error
  }
  twin.refuseChangedInit()
  const plain = new PlainTwin(protocol)
  return replayed(plain, watch, await search(plain))
}
