/** `lockstep check`: the main job. */
import * as Effect from "effect/Effect"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { fileURLToPath } from "node:url"
import { pinFile, pinText } from "../../check/models/proof/pin.ts"
import type { Pinned } from "../../check/models/table/Table.ts"
import { rowPinsFile } from "../../check/suite/rows/RowPins.ts"
import { summary } from "../../check/suite/Summary.ts"
import { verdicts } from "../../check/suite/rows/Row.ts"
import { runSuite, tlcAvailable } from "../../check/suite/Suite.ts"
import { honouringInterrupts, interrupted, missingTool, undecided, violated } from "../common/Ending.ts"
import { progress } from "../common/progress.ts"
import { replaceFile } from "../common/replaceFile.ts"
import { json, result } from "../common/results.ts"
import { savePins } from "../common/savePins.ts"
import { seconds } from "../../check/tools/pages/text.ts"

const deep = Flag.Boolean("deep").pipe(
  Flag.withDescription("run all checks at full size, which takes hours"),
  Flag.withDefault(false)
)
const requireTlc = Flag.Boolean("require-tlc").pipe(
  Flag.withDescription(
    "run the proof, and TLC on all models except those of --deep, even if pinned; fail without Java or TLC"
  ),
  Flag.withDefault(false)
)
const seed = Flag.Int("seed").pipe(
  Flag.withDescription("seed of the random executions (default 1)"),
  Flag.withDefault(1)
)

/** So that the next time takes minutes again. Where the file can't be written, the result is shown all the same. */
const orWarn = Effect.catch(({ message }: Error) => Effect.sync(() => process.stderr.write(`not pinned: ${message}\n`)))

const writePin = (file: URL, text: string) => orWarn(replaceFile(fileURLToPath(file), text))

const pin = (model: string, safety: Pinned) => orWarn(savePins(model, { safety }))

/** A terminal's line. */
const width = 100

export const check = Command.make("check", { deep, requireTlc, seed, json }, (flags) =>
  Effect.gen(function*() {
    if (flags.requireTlc) yield* tlcAvailable.pipe(Effect.mapError((error) => missingTool(error.message)))
    const started = performance.now()
    const { value: rows, wasInterrupted } = yield* honouringInterrupts((signal) =>
      runSuite({
        deep: flags.deep,
        requireTlc: flags.requireTlc,
        seed: flags.seed,
        signal,
        onProgress: (line) => progress(line.length < width ? line : `${line.slice(0, width - 2)}…`),
        onRow: (r, done, of) => {
          progress("")
          const count = `${done} of ${of}`.padEnd(`${of} of ${of}`.length)
          process.stderr.write(`${count}  ${verdicts[r.status].padEnd(9)}  ${r.section}: ${r.check} (${seconds(r.seconds)})\n`)
        },
        onPinned: pin,
        onProofPinned: (proved) => writePin(pinFile, pinText(proved)),
        onRowsPinned: (pins) => writePin(rowPinsFile, `${JSON.stringify(pins, null, 2)}\n`)
      })
    )
    const total = (performance.now() - started) / 1000
    const told = rows.map((r) => ({ ...r, verdict: verdicts[r.status] }))
    yield* result(flags.json, { rows: told, seconds: total }, summary(rows, total, width))
    if (rows.some((r) => r.status === "failed")) return yield* violated
    if (wasInterrupted) return yield* interrupted
    if (rows.some((r) => r.status === "undecided")) return yield* undecided
  }))
