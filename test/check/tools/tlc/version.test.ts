import { expect, test } from "vitest"
import { versionNote } from "../../../../check/tools/tlc/version.ts"

test.each([
  ["TLC2 Version 2.18 of 20 March 2023 (mended)", /^TLC 2.18 of 20 March 2023 \(pinned\), with patches/],
  ["Version 2.18 of 20 March 2023", /^TLC 2.18 of 20 March 2023 may have known faults.*TLA2TOOLS_JAR/],
  ["TLC2 Version 2.19 of 08 August 2024 (rev: 5a47802)", /^TLC 2.19 of 08 August 2024 may have known faults/],
  ["TLC2 Version 2026.04.29.135030 (rev: cc6b616)", /^TLC 2026.04.29.135030 may have known faults/],
  ["Version 2026.12.30.235959", /^TLC 2026.12.30.235959 may have known faults/],
  ["TLC2 Version 2026.12.31.143017 (rev: 7695719)", /^TLC 2026.12.31.143017$/],
  ["", /^TLC of an unknown version may have known faults/]
])("the note for %j names the version and its faults", (banner, note) => {
  expect(versionNote(banner)).toMatch(note)
})
