import { render } from "preact"
import { App } from "./App.tsx"
import { followAddress, resumeTab } from "./frame/address.ts"
import { listenToKeys } from "./frame/keyboard.ts"
import { openDefault } from "./frame/share.ts"
import { trackProgress } from "./lessons/place.ts"

/** Scales the page like a slide, so that all panels stay in view. Narrow windows stack the panels instead. */
const fit = (): void => {
  const zoom = innerWidth <= 1000 ? 1 : Math.min(innerWidth / 1366, Math.max(0.8, innerHeight / 768))
  document.documentElement.style.setProperty("--zoom", String(zoom))
}

/** Shows the run that `openRun` opens. The attribute `data-ready` tells tests and screenshots when it is drawn. */
const load = async (openRun: () => Promise<void>): Promise<void> => {
  document.documentElement.toggleAttribute("data-ready", false)
  await openRun()
  render(<App />, document.getElementById("app")!)
  document.documentElement.toggleAttribute("data-ready", true)
}

fit()
openDefault()
trackProgress()
addEventListener("resize", fit)
listenToKeys()
addEventListener("hashchange", () => load(followAddress))
void load(resumeTab)
