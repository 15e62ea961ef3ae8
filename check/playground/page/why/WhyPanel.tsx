/** Explains the step on screen: a sentence, the changed fields, and a rule in both languages with its conditions. */
import type { JSX } from "preact"
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks"
import { ruleFiles } from "../../ruleFiles.ts"
import { bugActsAt } from "../checker/index.ts"
import { data } from "../engine/data.ts"
import type { Call } from "../engine/Rules.ts"
import { suggestedRule } from "../lessons/position.ts"
import { endOf, useSession } from "../session/session.ts"
import type { Node, Session } from "../session/session.ts"
import { listedCalls, openedCall } from "./chooseCall.ts"
import { CodeListing, Truth } from "./CodeListing.tsx"
import { unusedExtensions } from "./extensions.ts"
import { RuleEditor } from "./RuleEditor.tsx"
import { isChanged, isShown, languagesDiffer, rulesIn, ruleView, runsChanged } from "./ruleView.ts"
import type { RuleName, RuleView, Sources } from "./ruleView.ts"
import { Sentences } from "./Sentences.tsx"
import { StepSummary } from "./StepSummary.tsx"
import { TlaPane } from "./TlaPane.tsx"

/** The rule to read at a step that calls none. */
const relatedRule = ({ moment }: Node): RuleName => {
  if (moment.kind === "model") {
    if (moment.spec.layer === "transactions") return { file: "src/shards/Coordinator.ts", name: "Step" }
    if (moment.spec.layer === "shards") return { file: "src/shards/Group.ts", name: "Serve" }
    if (moment.spec.layer === "clocks") return { file: "src/raft/Read.ts", name: "HoldsLease" }
    if (/^(kv|locks|log-time|epochs)$/.test(moment.spec.layer)) {
      return { file: "src/kv/Sessions.ts", name: "ExecuteOn" }
    }
    return { file: "src/raft/Election.ts", name: "Timeout" }
  }
  const { message, type } = moment.event
  if (type === "crash" || type === "sync-fails") return { file: "src/raft/Raft.ts", name: "Restart" }
  if (message === undefined) return { file: "src/raft/Election.ts", name: "Timeout" }
  const name = `Handle${message.type}`
  return { file: ruleFiles.find((file) => data.texts[file]!.includes(`export const ${name} `))!, name }
}

const changedRule = (sources: Sources): RuleName | undefined =>
  ruleFiles
    .filter((file) => sources.texts[file] !== sources.originals[file])
    .flatMap((file) => rulesIn(sources, file).map((name) => ({ file, name })))
    .find((rule) => isChanged(sources, rule))

const tlaNote = ({ edits }: Session, sources: Sources, view: RuleView, isCalled: boolean): string => {
  if (Object.keys(edits).length > 0) return "No marks: your edit changes only the TypeScript."
  if (view.tla.original !== undefined) return "The bug is injected here too. A changed rule has no marks."
  if (view.typescript.original !== undefined || languagesDiffer(sources)) {
    return "No marks: the bug changes only the TypeScript."
  }
  return isCalled ? "Marks follow from the TypeScript." : "Hover over a symbol for help."
}

const RulePicker = ({ onPick, sources }: { readonly onPick: (rule: RuleName) => void; readonly sources: Sources }) => {
  const options = useMemo(
    () =>
      ruleFiles.filter((file) => rulesIn(sources, file).length > 0).map((file) => (
        <optgroup label={file}>
          {rulesIn(sources, file).map((name) => <option value={`${file} ${name}`}>{name}</option>)}
        </optgroup>
      )),
    [sources]
  )
  const pick = (select: HTMLSelectElement): void => {
    const [file, name] = select.value.split(" ")
    if (name !== undefined) onPick({ file: file!, name })
  }
  return (
    <select
      aria-label="Open another rule"
      onChange={(event) => pick(event.currentTarget)}
      onBlur={(event) => void (event.currentTarget.value = "")}
    >
      <option value="">All rules</option>
      {options}
    </select>
  )
}

export const WhyPanel = (): JSX.Element => {
  const session = useSession()
  const { edits, engine, node, rules, setPlaying, setRules } = session
  const sources = useMemo(() => ({ texts: rules.texts, sitesOf: rules.sitesOf, originals: data.texts }), [rules])
  const calls = useMemo(() => listedCalls(sources, node.calls), [node])
  // A choice lasts for one step, and survives the replay after an edit.
  const step = `${node.moment.depth} ${node.moment.line}`
  const [choice, setChoice] = useState<{ readonly step: string; readonly rule: RuleName | Call }>()
  const [editing, setEditing] = useState<{ readonly name: string; readonly view: RuleView }>()
  const [isEnlarged, setEnlarged] = useState(false)
  const [isUnfolded, setUnfolded] = useState(false)
  const { moment: end } = endOf(node)
  const unused = useMemo(() => end.kind === "raft" ? unusedExtensions(end, engine.figure2) : [], [end])

  const chosen = choice?.step === step && isShown(sources, choice.rule) ? choice.rule : undefined
  const call = chosen === undefined
    ? openedCall(sources, calls, { suggested: suggestedRule(session), bugActs: bugActsAt(session, node.moment) })
    : calls.find((call) => call === chosen)
      ?? calls.find(({ file, name }) => file === chosen.file && name === chosen.name)
  const rule = [call, chosen, node.parent === undefined ? changedRule(sources) : undefined, relatedRule(node)]
    .find((rule) => rule !== undefined && isShown(sources, rule)) ?? { file: "src/raft/Server.ts", name: "IsQuorum" }
  const isEdited = Object.keys(edits).length > 0
  const view = useMemo(
    () => ruleView(sources, rule, { call, calls: node.calls, marksTla: !isEdited, unused }),
    [sources, rule.file, rule.name, call, unused]
  )
  const { decision, typescript } = view
  const onUnfold = isUnfolded ? undefined : () => setUnfolded(true)

  const tabs = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    const row = tabs.current!
    const opened = row.querySelector<HTMLElement>("[aria-pressed=true]")!
    row.scrollLeft = opened.offsetLeft + opened.offsetWidth - row.clientWidth
  }, [view])

  const edit = (): void => {
    setPlaying(false)
    setChoice({ step, rule })
    setEditing({ name: rule.name, view })
  }
  return (
    <section
      class={isEnlarged ? "panel why why-enlarged" : "panel why"}
      aria-label="Why this step happened"
    >
      <StepSummary />
      <div class="why-rules">
        <div ref={tabs} class="why-calls" role="group" aria-label="Rules that this step called">
          {call === undefined && <button class="why-uncalled" aria-pressed>{rule.name}</button>}
          {calls.map((listed) => (
            <button
              aria-pressed={listed === call}
              onClick={() => setChoice({ step, rule: listed })}
            >
              {listed.name}
              {isChanged(sources, listed) && " (changed)"}
            </button>
          ))}
        </div>
        <p class="why-decision" title={decision && `${decision.condition} is ${decision.value}. ${decision.operands}`}>
          {call === undefined && (
            <span>
              <b>{calls.length === 0 ? "No rule runs in this step." : "This step does not call this rule."}</b>{" "}
              The rule below is shown for reference.
            </span>
          )}
          {decision !== undefined && (
            <>
              <code>{decision.condition}</code> is <Truth value={decision.value} />
              {decision.operands !== "" && (
                <span class="muted">
                  , with <code>{decision.operands}</code>
                </span>
              )}
            </>
          )}
        </p>
      </div>
      <Sentences
        rule={rule}
        isCalled={call !== undefined}
        isChanged={call === undefined ? isChanged(sources, rule) : runsChanged(sources, call, node.calls)}
      />
      <div class="why-panes">
        <section class="why-pane why-typescript">
          <header>
            <h3>TypeScript</h3>
            <code class="muted">{typescript.file}</code>
            <i class="why-note muted" aria-hidden="true">{call !== undefined && "italics: not reached"}</i>
            {typescript.folds.length > 0 && (
              <button
                title="The branches of extensions that this run does not use"
                onClick={() => setUnfolded(!isUnfolded)}
              >
                {isUnfolded ? "Fold" : "Unfold"} extensions
              </button>
            )}
            <RulePicker sources={sources} onPick={(rule) => setChoice({ step, rule })} />
            {isEdited && <button onClick={() => setRules({ edits: {} })}>Undo all edits</button>}
            <button aria-keyshortcuts="u" onClick={edit}>Edit this rule</button>
            <button
              class="why-enlarge"
              aria-keyshortcuts="z"
              aria-pressed={isEnlarged}
              onClick={() => setEnlarged(!isEnlarged)}
            >
              Enlarge
            </button>
          </header>
          <CodeListing listing={typescript} label="The rule in TypeScript" onUnfold={onUnfold} />
        </section>
        <TlaPane view={view} note={tlaNote(session, sources, view, call !== undefined)} onUnfold={onUnfold} />
      </div>
      {editing !== undefined && (
        <RuleEditor
          name={editing.name}
          listing={editing.view.typescript}
          onClose={() => setEditing(undefined)}
        />
      )}
    </section>
  )
}
