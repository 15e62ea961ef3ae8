/** One rule with its code, its specification, the bugs that appear without it, and its part of the proof. */
import type { JSX } from "preact"
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks"
import { invariantTexts } from "../../../models/table/invariantTexts.ts"
import { typescriptOf } from "../../figure2/Figure2.ts"
import type { Rule } from "../../figure2/Figure2.ts"
import { notInProof, proofParts, proofPartsOf } from "../../figure2/proofParts.ts"
import type { ProofPart } from "../../figure2/proofParts.ts"
import { sentenceInForce } from "../../figure2/sentenceInForce.ts"
import { offeredBugs } from "../../search/bugs.ts"
import { openChecker } from "../checker/store.ts"
import { data } from "../engine/data.ts"
import { useSession } from "../session/session.ts"
import { CodeListing } from "../why/CodeListing.tsx"
import { ruleView } from "../why/ruleView.ts"
import type { Listing } from "../why/ruleView.ts"
import { operatorIn } from "../why/tlaTokens.ts"
import { Dialog } from "../widgets/Dialog.tsx"
import { Difference, Prose } from "./Prose.tsx"

const tabs = ["Without it", "TypeScript", "TLA+", "Proof"] as const

interface Props {
  readonly rule: Rule
  readonly onClose: () => void
}

/** A listing in which the lines that name the rule are marked, and the first of them is in view. */
const Source = ({ id, listing }: { readonly id: string; readonly listing: Listing }): JSX.Element => {
  const box = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    const marker = new RegExp(`Fig2\\.${id}\\b`)
    const lines = [...box.current!.querySelectorAll(".why-line")].filter((line) => marker.test(line.textContent))
    for (const line of lines) line.classList.add("figure2-marked")
    lines[0]?.scrollIntoView({ block: "center" })
  }, [id, listing])
  return (
    <div ref={box} class="figure2-source">
      <code class="muted">{listing.file}</code>
      <CodeListing listing={listing} label={listing.file} />
    </div>
  )
}

const Code = ({ language, rule }: { readonly language: "typescript" | "tla"; readonly rule: Rule }): JSX.Element => {
  const { rules: { sitesOf, texts } } = useSession()
  const views = useMemo(
    () =>
      rule.places.map((place) =>
        ruleView({ texts, sitesOf, originals: data.texts }, { file: typescriptOf(place), name: place.name })
      ),
    [rule, texts]
  )
  return <>{views.map((view) => <Source key={language} id={rule.id} listing={view[language]} />)}</>
}

const Bug = ({ id, onClose }: { readonly id: string; readonly onClose: () => void }): JSX.Element => {
  const { setRules } = useSession()
  const violated = offeredBugs(data).find((bug) => bug.id === id)?.shownBy.name
  const inject = (): void => {
    onClose()
    if (setRules({ mutant: id, edits: {} }) && violated !== undefined) openChecker()
  }
  return (
    <div class="figure2-bug">
      <p>
        <b>Bug {id}:</b> {data.mutants.find((mutant) => mutant.id === id)!.title}.
        <span class="muted">
          {violated === undefined
            ? "It violates no invariant. Your run is replayed with the bug."
            : `It violates ${violated}: ${invariantTexts[violated]}`}
        </span>
      </p>
      <button class="primary" aria-label={`Inject bug ${id}`} onClick={inject}>Inject</button>
    </div>
  )
}

const Definition = ({ name, rule }: { readonly name: ProofPart; readonly rule: Rule }): JSX.Element => {
  const { file, says } = proofParts[name]
  const text = data.proofTexts[file]!
  const ids = rule.bugs.filter(({ breaks }) => breaks === name).map(({ mutant }) => mutant)
  return (
    <>
      <p>
        <code class="figure2-name">{name}</code> <Prose text={says} />{" "}
        <span class="muted">The proof fails here with bug {ids.join(" or ")}.</span>
      </p>
      <Source
        id={rule.id}
        listing={{ file, text, ...operatorIn(text, name)!, marks: [], folds: [], original: undefined }}
      />
    </>
  )
}

const Proof = ({ rule }: { readonly rule: Rule }): JSX.Element => {
  const parts = proofPartsOf(rule)
  return parts.length === 0 ? <p>{notInProof}</p> : <>{parts.map((name) => <Definition name={name} rule={rule} />)}</>
}

export const RuleDialog = ({ onClose, rule }: Props): JSX.Element => {
  const [tab, setTab] = useState<typeof tabs[number]>("Without it")
  return (
    <Dialog title={`${rule.id}: ${rule.title}`} onClose={onClose}>
      <div class="figure2-detail">
        <p class="figure2-statement">
          <Prose text={sentenceInForce(rule, useSession().node.moment)} />
        </p>
        <Difference text={rule.differs} />
        <nav>
          {tabs.map((name) => <button aria-pressed={name === tab} onClick={() => setTab(name)}>{name}</button>)}
        </nav>
        <div key={tab} class="figure2-tab">
          {tab === "Without it" && (
            <>
              <p>
                <Prose text={rule.without} />
              </p>
              {rule.bugs.map(({ mutant }) => <Bug id={mutant} onClose={onClose} />)}
            </>
          )}
          {tab === "TypeScript" && <Code language="typescript" rule={rule} />}
          {tab === "TLA+" && <Code language="tla" rule={rule} />}
          {tab === "Proof" && <Proof rule={rule} />}
        </div>
      </div>
    </Dialog>
  )
}
