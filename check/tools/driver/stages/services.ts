/** The stages after those of Raft, in order. A starter's directory has each one whose file it has. */
import { sessions } from "../sessions/gradeStore.ts"
import { shards } from "../shards/gradeShards.ts"

export const services = { sessions, shards } as const

export type ServiceStage = keyof typeof services

export const serviceStages = Object.keys(services) as ReadonlyArray<ServiceStage>

export const isService = (stage: string): stage is ServiceStage => Object.hasOwn(services, stage)
