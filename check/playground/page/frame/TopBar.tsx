import type { JSX } from "preact"
import { useState } from "preact/hooks"
import { BugPicker, CheckerButton } from "../checker/index.ts"
import { LessonPicker, ViewButton } from "../lessons/index.ts"
import { setPlaying, useSession } from "../session/session.ts"
import { EarlierDialog } from "./EarlierDialog.tsx"
import { HelpDialog } from "./HelpDialog.tsx"
import { LinkDialog } from "./LinkDialog.tsx"
import { NewClusterDialog } from "./NewClusterDialog.tsx"
import { ScenarioDialog } from "./ScenarioDialog.tsx"

interface Offer {
  readonly label: string
  readonly key?: string
  readonly Dialog: typeof HelpDialog
}

const fullViewOffers: ReadonlyArray<Offer> = [
  { label: "New cluster", key: "n", Dialog: NewClusterDialog },
  { label: "Link", key: "l", Dialog: LinkDialog },
  { label: "Scenario text", key: "x", Dialog: ScenarioDialog }
]

const earlierWork: Offer = { label: "Earlier work", Dialog: EarlierDialog }
const help: Offer = { label: "Help", key: "?", Dialog: HelpDialog }

export const TopBar = ({ view }: { readonly view: "simple" | "full" }): JSX.Element => {
  const [shown, show] = useState<Offer | undefined>(undefined)
  const offers = useSession().earlier.length > 0 ? [earlierWork, help] : [help]
  const button = (offer: Offer): JSX.Element => (
    <button
      key={offer.label}
      aria-keyshortcuts={offer.key}
      onClick={() => {
        setPlaying(false)
        show(offer)
      }}
    >
      {offer.label}
    </button>
  )
  return (
    <>
      <header class="top-bar" data-view={view}>
        <h1>
          Lockstep <span>Playground</span>
        </h1>
        <div class="top-bar-rules">
          <LessonPicker />
          <BugPicker />
          <CheckerButton />
        </div>
        <ViewButton />
        <nav>{[...fullViewOffers, ...(view === "full" ? offers : [])].map(button)}</nav>
        {view === "simple" && offers.map(button)}
      </header>
      {shown !== undefined && <shown.Dialog onClose={() => show(undefined)} />}
    </>
  )
}
