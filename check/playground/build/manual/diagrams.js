/** Draws a page's Mermaid blocks in the browser. This is a classic script, because `file:` pages cannot load modules. */
const drawDiagrams = async () => {
  const { mermaid } = globalThis
  const isDark = matchMedia("(prefers-color-scheme: dark)").matches
  const [fill, border, note, text] = isDark
    ? ["#202939", "#82a8ff", "#3b3620", "#e4eaf4"]
    : ["#eef2f7", "#566478", "#fff6d6", "#172030"]
  mermaid.initialize({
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
    },
    flowchart: { minNodeWidth: 60 },
    sequence: { mirrorActors: false, width: 100, height: 40, actorMargin: 40, diagramMarginX: 8 }
  })
  // `render` measures outside the block, so a diagram in a folded answer gets its size too.
  for (const [n, block] of document.querySelectorAll("pre.mermaid").entries()) {
    try {
      block.innerHTML = (await mermaid.render(`diagram-${n}`, block.textContent)).svg
      // On a narrow screen, a diagram scrolls before its text becomes too small to read.
      const svg = block.firstElementChild
      const { width } = svg.viewBox.baseVal
      svg.style.minWidth = `${0.65 * width}px`
      if (width > block.clientWidth) block.style.maxWidth = `${width}px`
    } catch (error) {
      console.error(error)
    }
  }
  // The diagrams have moved the sections below them.
  if (performance.getEntriesByType("navigation")[0]?.type === "navigate") {
    document.querySelector(":target")?.scrollIntoView()
  }
  document.documentElement.toggleAttribute("data-ready", true)
}

void drawDiagrams()
