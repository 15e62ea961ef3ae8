// Runs the PlusCal translator of TLC's jar, with Lockstep's patches (PlusCalPatches.java) and without them.
import { mkdirSync, writeFileSync } from "node:fs"
import { basename, join, resolve } from "node:path"
import { execute } from "../../tlc/execute.ts"
import { javaCommand, quickly, serialCollector } from "../../tlc/javaOptions.ts"
import { failedStart } from "../../tlc/javaVersion.ts"
import { actionsOf, agree, blockOf, paragraphsOf } from "./Block.ts"
import type { Block } from "./Block.ts"
import { sourceOf } from "./readable.ts"

export interface Translator {
  /** Called only if a module has an algorithm. */
  readonly jar: () => Promise<string>
  readonly signal?: AbortSignal | undefined
  /** For a translation that was edited by hand, takes the text that is otherwise not checked. */
  readonly other?: boolean
}

interface Output {
  /** Undefined if the translator has failed with `error`. */
  readonly block: Block | undefined
  readonly error: string
  readonly warnings: ReadonlyArray<string>
}

export interface Translated extends Output {
  /** The translation without the patches, if the file has a translation that differs from `block`. */
  readonly unpatched?: Block | undefined
}

/** `main` has Java's arguments from the class path to the translator's options. */
async function run(
  text: string,
  directory: string,
  main: ReadonlyArray<string>,
  signal?: AbortSignal
): Promise<Output> {
  const file = join(directory, "Algorithm.tla")
  writeFileSync(file, text, "latin1")
  const command = javaCommand(directory, [...quickly, ...serialCollector, ...main, "-nocfg", basename(file)])
  const { output, status } = await execute(command, { cwd: directory, signal })
  if (!output.includes("pcal.trans Version")) await failedStart(output)
  const error = /Unrecoverable error:\s*--([^]*?)(?:\n\n|$)/.exec(output)?.[1]
  const block = status !== 0 || error !== undefined ? undefined : blockOf(sourceOf(file))
  const warnings = [...output.matchAll(/^Warning: (.*)/gm)].map(([, warning]) => warning!)
  return { block, warnings, error: (error ?? output.replace(/^pcal\.trans .*/, "")).replace(/\s+/g, " ").trim() }
}

/** Translates the algorithm at the offset `at` of a module, in `directory`. */
export async function translate(
  module: string,
  at: number,
  directory: string,
  translator: Translator
): Promise<Translated> {
  const { signal } = translator
  const jar = await translator.jar()
  mkdirSync(directory, { recursive: true })
  const { mended } = await import("../../tlc/mended.ts")
  const main = await mended({ jar, program: "translator", directory, main: "pcal.trans", signal })
  // The translator takes the first of these words for the algorithm, even in prose.
  const text = module.slice(0, at).replace(/--(?=algorithm|fair)/g, "  ") + module.slice(at)
  const written = blockOf(module)

  const translateWith = async (...flags: Array<string>): Promise<Translated> => {
    const output = await run(text, directory, [...main, ...flags], signal)
    const { block } = output
    if (block === undefined || written === undefined || agree(paragraphsOf(written), paragraphsOf(block))) return output
    return {
      ...output,
      unpatched: (await run(text, directory, ["-cp", resolve(jar), "pcal.trans", ...flags], signal)).block
    }
  }

  const plain = await translateWith()
  if (plain.block !== undefined || written === undefined || !/label/i.test(plain.error)) return plain
  // The file's translation may have been made with the option -label, which adds missing labels.
  const labelled = await translateWith("-label")
  const isWritten = (block?: Block): boolean => block !== undefined && agree(actionsOf(written), actionsOf(block))
  return labelled.block === undefined || isWritten(labelled.block) || isWritten(labelled.unpatched) ? labelled : plain
}
