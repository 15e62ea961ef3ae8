/** The steps that the model allows in the state on screen, as buttons. */
import type { JSX } from "preact"
import { useLayoutEffect, useRef } from "preact/hooks"
import type { Choice, ModelMoment } from "../../../models/scenarios/runner/ModelRun.ts"
import { useSession } from "../session/session.ts"

const longestHint = 90

const changesNothing = ({ step }: Choice): boolean => JSON.stringify(step.before) === JSON.stringify(step.after)

export const StepList = ({ moment }: { readonly moment: ModelMoment }): JSX.Element => {
  const { act, engine, node } = useSession()
  const list = useRef<HTMLDivElement>(null)
  // A step removes its own button. The focus then stays in the list, for users of the keyboard.
  const hadFocus = list.current?.contains(document.activeElement) === true
  useLayoutEffect(() => {
    if (hadFocus && !list.current!.contains(document.activeElement)) list.current!.querySelector("button")?.focus()
  })
  let choices: ReadonlyArray<Choice> = []
  let empty = "The run has reached the bounds of this model."
  try {
    choices = engine.stepsOf(moment)
  } catch (error) {
    empty = `The rules fail in this state: ${(error as Error).message}`
  }
  const initial = engine.modelOfRun(moment.spec).root.left
  const budgets = Object.entries(moment.world.left).filter(([name]) => initial[name]! > 0)
  const left = budgets.map(([name, n]) => `${name} ${n}`).join(", ")

  /** Steps of one action share a sentence, unless the layer has its own wording; their effects tell them apart. */
  const label = ({ line, step, world }: Choice): string => {
    const sentence = engine.describeChoice(moment.spec, step)
    if (!/ #\d+$/.test(line)) return sentence
    const { added } = engine.changesOf({ ...moment, parent: moment, world })
    return `${sentence}: ${added.join("; ").slice(0, longestHint)}`
  }
  const button = (choice: Choice): JSX.Element => (
    <button
      key={choice.line}
      class={changesNothing(choice) ? "model-step idle" : "model-step"}
      data-line={choice.line}
      title={choice.line}
      onClick={() => act(choice.line)}
    >
      <span>{label(choice)}</span>
      {choice.line === node.next?.moment.line && <b>next</b>}
    </button>
  )
  const idle = choices.filter(changesNothing)
  return (
    <section class="panel model-steps" aria-label="Possible steps">
      <header>
        <h2>Possible steps</h2>
        {left !== "" && <span class="muted" title={`The model's remaining budgets: ${left}`}>budget: {left}</span>}
      </header>
      <div class="model-step-list" ref={list}>
        {idle.length === choices.length && <p class="muted">{empty}</p>}
        {choices.filter((choice) => !changesNothing(choice)).map(button)}
        {idle.length > 0 && <h3 class="muted">Steps that change nothing</h3>}
        {idle.map(button)}
      </div>
    </section>
  )
}
