// What colours, lines and signs of a scene mean; and which groups of annotations are shown.
import { element } from "./Details.ts"
import type { Path, Scene } from "./Scene.ts"

const lookWords: Readonly<Record<string, string>> = {
  failed: "failed, without effect",
  preCandidate: "pre-candidate",
  stopped: "stopped by SIGSTOP",
  silent: "runs, but doesn't answer",
  slow: "slow answers",
  none: "no answers",
  group1: "served by group 1",
  group2: "by group 2",
  group3: "by group 3"
}

const arrowWords: Readonly<Record<string, string>> = {
  ww: "a write, and a later write",
  wr: "a write, and a read that saw it",
  rw: "a read, and a write that it missed",
  "real time": "ended before the next began",
  session: "the same process ran it before the next"
}

/** `hidden` is changed when a group is hidden or shown, and `changed` is called then. */
export const legendElements = (scene: Scene, path: Path | undefined, hidden: Set<string>, changed: () => void): ReadonlyArray<HTMLElement> => {
  const { arrows, bands, bars, points } = scene
  const marks = new Set(bars.map(({ mark }) => mark))
  return [
    ...[...new Set(bars.map(({ look }) => look))].map((look) =>
      swatch({ background: `var(--look-${look})`, border: `1px ${look === "failed" ? "dashed" : "solid"} var(--edge-${look})` }, "", lookWords[look] ?? look)
    ),
    ...(marks.has("core") ? [swatch({ border: "2px solid var(--mark-core)" }, "◆", "core")] : []),
    ...(marks.has("context") ? [swatch({ border: "2px dashed var(--mark-context)" }, "◇", "context")] : []),
    ...(marks.has("blocked") ? [swatch({ border: "2px solid var(--mark-blocked)" }, "■", "the search ended at its return")] : []),
    ...(bars.some(({ to }) => to === Infinity) ? [swatch({ "border-right": "3px dotted var(--text)" }, "", "outcome unknown")] : []),
    ...(path === undefined ? [] : [swatch({ "border-color": "var(--path)" }, "•12", "place in the order shown")]),
    ...(path === undefined || path.stuck.length === 0 ? [] : [
      swatch({ border: "none", color: "var(--mark-core)", "font-size": "14px" }, "✕", "cannot come next"),
      swatch({ border: "none", "border-top": "2px dotted var(--mark-core)", height: "0" }, "", "from the order's end to the call that fails")
    ]),
    ...(points.some(({ mark }) => mark === "core") ? [swatch({ border: "none" }, "◆", "last step")] : []),
    ...(points.some(({ mark }) => mark === "context") ? [swatch({ border: "none", color: "var(--mark-context)" }, "◆", "the one that it contradicts")] : []),
    ...[...new Set(arrows.map(({ label }) => label))].map((label) =>
      swatch({ border: "none", color: "var(--arrow)", font: "inherit" }, `${label} →`, arrowWords[label] ?? "")
    ),
    ...[...new Set(bands.map(({ group }) => group))].map((group) => {
      const box = element("input", { type: "checkbox" })
      box.checked = !hidden.has(group)
      box.addEventListener("change", () => {
        if (box.checked) hidden.delete(group)
        else hidden.add(group)
        changed()
      })
      return element("label", {}, box, ` ${group}`)
    })
  ]
}

const swatch = (style: Readonly<Record<string, string>>, sign: string, text: string): HTMLElement => {
  const box = element("span", { class: "swatch" }, sign)
  for (const [name, value] of Object.entries(style)) box.style.setProperty(name, value)
  return element("span", {}, box, text)
}
