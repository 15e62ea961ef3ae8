/** Draws a page's Mermaid blocks in the browser. This is a classic script, because `file:` pages cannot load modules. */
const sources = new Map(Array.from(document.querySelectorAll("pre.mermaid"), (block) => [block, block.textContent]))
const narrow = matchMedia("(max-width: 700px)")
const dark = matchMedia("(prefers-color-scheme: dark)")
let drawn = 0

const wideLayout = (source) => ({
  source,
  flowchart: { minNodeWidth: 60 },
  sequence: { mirrorActors: false, width: 100, height: 40, actorMargin: 40, diagramMarginX: 8 }
})

/** A phone gets a taller diagram, and not a smaller one: the participants share the width, and their labels wrap. */
const narrowLayout = (source) => {
  const gap = 6
  const participants = source.match(/^ *participant /gm)?.length ?? 1
  const width = Math.min(170, (document.documentElement.clientWidth - gap) / participants - gap)
  return {
    source: source.startsWith("flowchart") ? source.replace("LR", "TD") : source.replaceAll("<br/>", " "),
    fontSize: 13,
    flowchart: { minNodeWidth: 60 },
    sequence: { mirrorActors: false, width, height: 36, actorMargin: gap, diagramMarginX: gap, wrap: true, wrapPadding: 3 }
  }
}

const drawDiagrams = async () => {
  const { mermaid } = globalThis
  const isDark = dark.matches
  const [fill, border, note, text] = isDark
    ? ["#202939", "#82a8ff", "#3b3620", "#e4eaf4"]
    : ["#eef2f7", "#566478", "#fff6d6", "#172030"]
  const style = {
    startOnLoad: false,
    suppressErrorRendering: true,
    theme: "base",
    look: "classic",
    fontFamily: getComputedStyle(document.body).fontFamily,
    themeVariables: {
      darkMode: isDark,
      background: getComputedStyle(document.body).backgroundColor,
      primaryColor: fill,
      primaryBorderColor: border,
      primaryTextColor: text,
      secondaryColor: fill,
      tertiaryColor: fill,
      noteBkgColor: note,
      noteTextColor: text
    }
  }
  // `render` measures outside the block, so a diagram in a folded answer gets its size too.
  for (const [block, written] of sources) {
    try {
      const { source, ...layout } = narrow.matches ? narrowLayout(written) : wideLayout(written)
      mermaid.initialize({ ...style, ...layout })
      block.innerHTML = (await mermaid.render(`diagram-${drawn++}`, source)).svg
      const { width } = block.firstElementChild.viewBox.baseVal
      if (width > block.clientWidth) block.style.maxWidth = `${width}px`
    } catch (error) {
      console.error(error)
    }
  }
}

const drawPage = async () => {
  await drawDiagrams()
  // The diagrams have moved the sections below them.
  if (performance.getEntriesByType("navigation")[0]?.type === "navigate") {
    document.querySelector(":target")?.scrollIntoView()
  }
  document.documentElement.toggleAttribute("data-ready", true)
}

let drawing = drawPage()
for (const query of [narrow, dark]) query.addEventListener("change", () => drawing = drawing.then(drawDiagrams))
