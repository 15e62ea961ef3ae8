/** The page's data in the order that compresses best: gzip finds a repetition only within 32 kB. */
import type { Data } from "./Data.ts"
import { ruleFiles, specFileOf } from "./ruleFiles.ts"

export interface PackedData extends Omit<Data, "texts" | "probed"> {
  /** The three versions of each rule file, side by side. */
  readonly rules: ReadonlyArray<readonly [file: string, text: string, probed: string, spec: string]>
}

export const pack = ({ probed, texts, ...rest }: Data): PackedData => ({
  ...rest,
  rules: ruleFiles.map((file) => [file, texts[file]!, probed[file]!, texts[specFileOf(file)]!])
})

export const unpack = ({ rules, ...rest }: PackedData): Data => ({
  ...rest,
  texts: Object.fromEntries(rules.flatMap(([file, text, , spec]) => [[file, text], [specFileOf(file), spec]])),
  probed: Object.fromEntries(rules.map(([file, , probed]) => [file, probed]))
})
