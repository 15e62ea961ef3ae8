/** Finds the pins whose inputs have changed. The search needs neither TLC nor an exploration. */
import { usualJar } from "../../tools/tlc/Jar.ts"
import { livenessNames } from "../raft/Liveness.ts"
import type { ModelSpec, RaftSpec } from "../table/Table.ts"
import { tlcInputsDigest } from "../table/TlcInputs.ts"
import { layerOf } from "./Layer.ts"
import { livenessModuleOf } from "./TlcModel.ts"

/** The command that renews every stale pin. */
export const renewCommand = "lockstep equal --stale --pin"

/** The digest of TLC's inputs for liveness, with the default jar. `directory` holds the specification. */
export const livenessInputsDigest = (spec: RaftSpec, directory?: URL): string =>
  tlcInputsDigest(livenessModuleOf(spec, livenessNames), usualJar, directory)

/** Whether the model's pin is missing, or was made for other inputs of TLC. */
export const hasStaleSafetyPin = (spec: ModelSpec, directory?: URL): boolean =>
  spec.pinned?.reads !== tlcInputsDigest(layerOf(spec).module, usualJar, directory)

/** Whether TLC checks liveness on the model, and that pin is missing or was made for other inputs. */
export const hasStaleLivenessPin = (spec: RaftSpec, directory?: URL): boolean =>
  spec.liveness !== undefined && spec.liveness.reads !== livenessInputsDigest(spec, directory)
