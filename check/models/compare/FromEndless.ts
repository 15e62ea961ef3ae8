/** From a behaviour that never comes to what must come, to a scenario and a story that show it as far as it repeats. */
import type { Endless } from "../families/exploreLiveness.ts"
import type { RaftSpec } from "../table/Table.ts"
import { eventOf, fromBehaviour } from "../scenarios/runner/FromBehaviour.ts"
import type { Told } from "../scenarios/runner/FromBehaviour.ts"
import { runScenario } from "../scenarios/runner/Scenario.ts"
import { commandOf } from "../scenarios/story/Script.ts"

/** The behaviour told as `fromBehaviour` does: the chaos, the calm, and what repeats in it, once. */
export const fromEndless = (spec: RaftSpec, { chaos, gone, loop, name, stem }: Endless): Told => {
  const chaotic = fromBehaviour(spec, chaos, `violates ${name}`)
  if (chaotic.missing !== undefined) return chaotic
  const cluster = runScenario(chaotic.text, name).cluster!
  const lines = [
    "# The network becomes stable: messages in flight are lost, and each later one arrives before any timer fires."
  ]
  const end = (): void => void lines.push("----", "")
  for (const server of gone) {
    cluster.execute({ type: "crash", server })
    lines.push(`crash ${server}`)
  }
  if (gone.length > 0) end()
  for (const [n, step] of [...stem, ...loop].entries()) {
    if (n === stem.length) lines.push("# The following steps repeat forever:")
    const event = eventOf(cluster, step)
    lines.push(commandOf(cluster, event))
    cluster.execute(event)
    if (!spec.applyAlone) while (cluster.execute({ type: "apply", server: step.after.id }));
    end()
  }
  // Each crash is a step of the scenario, but not of the story.
  const beforeStem = chaotic.opening + chaotic.story.steps.length + gone.length
  const numbers = [...chaotic.story.numbers ?? [], ...[...stem, ...loop].map((_, n) => beforeStem + n + 1)]
  const first = beforeStem + stem.length + 1
  const last = first + loop.length - 1
  const title = loop.length === 0
    ? `violates ${name}: no further step is possible`
    : `violates ${name}: steps ${first} to ${last} repeat forever`
  return {
    text: runScenario(`${chaotic.text.trimEnd()}\n\n${lines.join("\n").trimEnd()}\n`, name).text,
    story: { ...chaotic.story, title, steps: [...chaotic.story.steps, ...stem, ...loop], numbers },
    opening: chaotic.opening
  }
}
