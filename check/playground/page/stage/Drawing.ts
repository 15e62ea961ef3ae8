import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import type { Engine } from "../cluster/Engine.ts"
import type { Scene } from "../lessons/scene.ts"
import type { Layout } from "./layout.ts"

/** What each part of the stage is drawn from. */
export interface Drawing {
  readonly engine: Engine
  readonly scene: Scene
  readonly layout: Layout
  /** The moment that the servers show. */
  readonly m: RaftMoment
  /** The step on screen. It is later than `m` while its messages are arriving. */
  readonly coming: RaftMoment
  /** The recorded step after the one on screen. */
  readonly following: RaftMoment | undefined
  /** The virtual time, while the cluster runs by itself. */
  readonly time: number | undefined
}
