/** The explainer of each layer. */
import { boundsOf } from "../families/TransactionsFamily.ts"
import { runLayerOf } from "../scenarios/runner/ModelRunLayers.ts"
import type { ModelSpec } from "../table/Table.ts"
import { controllerExplainer } from "./controller.ts"
import { digestsExplainer } from "./digests.ts"
import type { Explainer } from "./Explainer.ts"
import { epochsExplainer, locksExplainer } from "./locks.ts"
import { logTimeExplainer } from "./logTime.ts"
import { originsExplainer } from "./origins.ts"
import { clocksExplainer, raftExplainer, readsExplainer, savingExplainer } from "./raft.ts"
import { shardsExplainer } from "./shards.ts"
import { diskExplainer, identityExplainer } from "./storage.ts"
import { storeExplainer } from "./store.ts"
import { transactionsExplainer } from "./transactions.ts"
import { migrationsExplainer, rehearsalsExplainer, versionsExplainer } from "./versions.ts"
import { watchExplainer } from "./watch.ts"
import { watchedKeysExplainer } from "./watchedKeys.ts"

const typedExplainerOf = (spec: ModelSpec): object => {
  switch (spec.layer) {
    case "kv":
      return storeExplainer
    case "shards":
      return shardsExplainer
    case "transactions":
      return transactionsExplainer(boundsOf(spec))
    case "raft":
    case "one-of-two":
      return raftExplainer
    case "clocks":
      return clocksExplainer
    case "reads":
      return readsExplainer(runLayerOf(spec).model)
    case "saving":
      return savingExplainer(runLayerOf(spec).model)
    case "digests":
      return digestsExplainer(spec)
    case "disk":
      return diskExplainer
    case "identity":
      return identityExplainer
    case "origins":
      return originsExplainer(spec)
    case "controller":
      return controllerExplainer
    case "watch":
      return watchExplainer(spec)
    case "watched-keys":
      return watchedKeysExplainer
    case "locks":
      return locksExplainer(spec)
    case "epochs":
      return epochsExplainer
    case "log-time":
      return logTimeExplainer(spec)
    case "versions":
      return versionsExplainer
    case "migrations":
      return migrationsExplainer
    case "rehearsals":
      return rehearsalsExplainer
  }
}

export const explainerOf = (spec: ModelSpec): Explainer<unknown> => typedExplainerOf(spec) as Explainer<unknown>
