/** The two corpora: correct histories of handwritten tests, and histories with one wrong reply on each key. */
import { crc32 } from "node:zlib"
import { checkLinearizable, sequential } from "../../../entries/linearizability.ts"
import type { Operation } from "../../../entries/linearizability.ts"
import { Random } from "../../../check/tools/support/Random.ts"
import { onKeys, record, timings, withOldReply } from "./record.ts"
import { forms, modelOf, services } from "./services.ts"
import type { Form } from "./services.ts"
import { failingShapes, shapes } from "./shapes.ts"

export interface Case {
  readonly name: string
  readonly service: string
  readonly form: Form
  readonly history: ReadonlyArray<Operation>
  /** The rows of the wrong replies. A correct history has none. */
  readonly wrong: ReadonlyArray<number>
}

export const correctCase = (service: string, shape: string, timing: string, size: number, seed: number): Case => {
  const name = `${service} ${shape} ${timing} ${size}`
  const random = new Random(crc32(`${name} ${seed}`))
  const history = record(services[service]!, shapes[shape]!(size, random), timing, random)
  return { name, service, form: random.of(forms), history, wrong: [] }
}

export const correctCases = (service: string, sizes: ReadonlyArray<number>, seed: number): ReadonlyArray<Case> =>
  Object.keys(shapes).flatMap((shape) =>
    Object.keys(timings).flatMap((timing) => sizes.map((size) => correctCase(service, shape, timing, size, seed)))
  )

/** Pairs of calls on a set with many keys: with one timing on all keys, and with timings that alternate. */
export const manyKeyCases = (keys: number, seed: number): ReadonlyArray<Case> =>
  ["pairs", "pairs-reversed"].flatMap((shape) =>
    [["call"], ["return"], ["late-give"], ["call", "return", "late-give"]].map((some): Case => ({
      name: `set ${shape} ${some.join("+")}`,
      service: "set",
      form: "sequential",
      history: Array.from(
        { length: keys },
        (_, k) =>
          correctCase("set", shape, some[k % some.length]!, 48, seed + k).history
            .map((x) => ({ ...x, key: `k${k}`, client: x.client * keys + k }))
      ).flat(),
      wrong: []
    }))
  )

/** An old reply may be legal, so this many calls are tried. */
const TRIES = 40

/** A service has no case if this checkout refutes none of its histories within three seconds. */
export const failingCases = (shape: string, size: number, keys: number, seed: number): ReadonlyArray<Case> =>
  Object.entries(services).flatMap(([name, service]) => {
    const random = new Random(crc32(`${name} ${shape} ${size} ${keys} ${seed}`))
    const model = modelOf(service, "step", sequential)
    for (let attempt = 0; attempt < TRIES; attempt++) {
      const row = size - 1 - random.below(Math.ceil(size / 3))
      const history = withOldReply(record(service, failingShapes[shape]!(size, random), "between", random), row)
      if (history === undefined) continue
      const { verdict } = checkLinearizable(history, model, { explanations: false, timeoutMs: 3000 })
      if (verdict === "unknown") break
      if (verdict === "ok") continue
      const wrong = Array.from({ length: keys }, (_, k) => row + k * history.length)
      return forms.map((form) => ({
        name: `${name} ${form}`,
        service: name,
        form,
        history: onKeys(history, keys),
        wrong
      }))
    }
    return []
  })
