/** Figure 2 of the Raft paper. The rules that fire in the step on screen are lit. */
import type { JSX } from "preact"
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks"
import { messageGroups, stateGroups } from "../../figure2/fields.ts"
import type { Rule } from "../../figure2/Figure2.ts"
import { firedIn } from "../../figure2/fired.ts"
import type { Fired } from "../../figure2/fired.ts"
import { figure2Rules, ruleGroups } from "../../figure2/rules.ts"
import { sentenceInForce } from "../../figure2/sentenceInForce.ts"
import { data } from "../engine/data.ts"
import { useSession } from "../session/session.ts"
import { Fields } from "./Fields.tsx"
import { Prose } from "./Prose.tsx"
import { RuleDialog } from "./RuleDialog.tsx"

const tabs = ["This step", "All rules", "State", "Messages"] as const

interface Props {
  readonly fired: Fired
  readonly onOpen: (rule: Rule) => void
}

const RuleCard = ({ fired, onOpen, rule }: Props & { readonly rule: Rule }): JSX.Element => (
  <button
    class={fired.has(rule.id) ? "figure2-rule figure2-lit" : "figure2-rule"}
    aria-haspopup="dialog"
    onClick={() => onOpen(rule)}
  >
    <span class="figure2-title">
      <span class="figure2-id">{rule.id}</span> {rule.title}
    </span>
    {fired.has(rule.id) && <span class="figure2-effect">{fired.get(rule.id)}</span>}
    <span class="figure2-sentence">
      <Prose text={sentenceInForce(rule, useSession().node.moment)} />
    </span>
  </button>
)

/** Every rule as a small lamp. */
const Lamps = ({ fired, onOpen }: Props): JSX.Element => (
  <div class="figure2-lamps">
    {ruleGroups.map(({ label, rules }) => (
      <div role="group" aria-label={label}>
        <span class="muted">{label}</span>
        {rules.map((rule) => (
          <button
            class={fired.has(rule.id) ? "figure2-id figure2-on" : "figure2-id"}
            title={rule.title}
            aria-label={`${rule.id}: ${rule.title}${fired.has(rule.id) ? " (fires)" : ""}`}
            aria-haspopup="dialog"
            onClick={() => onOpen(rule)}
          >
            {rule.id}
          </button>
        ))}
      </div>
    ))}
  </div>
)

const ThisStep = (props: Props): JSX.Element => (
  <>
    {props.fired.size === 0 && (
      <p class="figure2-idle muted">
        No rule of Figure 2 fires in this step. Choose a rule to see its code, and what goes wrong without it.
      </p>
    )}
    {[...props.fired.keys()].map((id) => <RuleCard {...props} rule={figure2Rules.find((rule) => rule.id === id)!} />)}
  </>
)

const AllRules = (props: Props): JSX.Element => (
  <>
    {ruleGroups.map(({ rules, title }) => (
      <section>
        <h3>{title}</h3>
        {rules.map((rule) => <RuleCard {...props} rule={rule} />)}
      </section>
    ))}
  </>
)

/** The sentences describe the correct rules, so the panel says when a bug has changed one. */
const InjectedBug = (): JSX.Element | null => {
  const { mutant, setRules } = useSession()
  const broken = data.mutants.find(({ id }) => id === mutant)?.rule
  const rule = figure2Rules.find(({ id }) => `Fig2.${id}` === broken)
  return rule === undefined ? null : (
    <p class="figure2-injected">
      Bug {mutant} breaks the rule {rule.id}.
      <button onClick={() => setRules({ mutant: undefined, edits: {} })}>Remove the bug</button>
    </p>
  )
}

export const Figure2Panel = (): JSX.Element => {
  const { engine, node, setPlaying } = useSession()
  const fired = useMemo(() => firedIn(engine, node.moment, node.calls), [node])
  const [tab, setTab] = useState<typeof tabs[number]>("This step")
  const [opened, setOpened] = useState<Rule>()
  const body = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    const lit = body.current!.querySelector<HTMLElement>(".figure2-lit")
    if (lit !== null) body.current!.scrollTop = lit.offsetTop - 26
  }, [node, tab])
  const onOpen = (rule: Rule): void => {
    setPlaying(false)
    setOpened(rule)
  }
  return (
    <section class="panel figure2" aria-label="Figure 2">
      <header>
        <h2 title="The summary of Raft in the paper, in our own words">Figure 2</h2>
        {tabs.map((name) => <button aria-pressed={name === tab} onClick={() => setTab(name)}>{name}</button>)}
      </header>
      {tab === "This step" && <Lamps fired={fired} onOpen={onOpen} />}
      <InjectedBug />
      <div key={tab} ref={body} class="figure2-body" tabIndex={0} role="group" aria-label={tab}>
        {tab === "This step" && <ThisStep fired={fired} onOpen={onOpen} />}
        {tab === "All rules" && <AllRules fired={fired} onOpen={onOpen} />}
        {tab === "State" && <Fields groups={stateGroups} moment={node.moment} />}
        {tab === "Messages" && <Fields groups={messageGroups} moment={node.moment} />}
      </div>
      {opened !== undefined && <RuleDialog rule={opened} onClose={() => setOpened(undefined)} />}
    </section>
  )
}
