/** The session as a link and as scenario text, and the way back. */
import { data } from "../engine/data.ts"
import { firstLesson, openLesson } from "../lessons/index.ts"
import { fail, getSession, goTo, open } from "../session/session.ts"
import type { Session } from "../session/session.ts"
import { branchOf } from "./branches.ts"
import { fragmentOf, readFragment } from "./link.ts"

/** A scenario, with the session's mutant in place of the one that the run began with. */
const withMutant = ({ mutant }: Session, text: string): string =>
  (mutant === undefined ? "" : `mutant ${mutant}\n`) + text.replace(/^mutant .*\n/m, "")

/** The run up to the step on screen, with the output that `lockstep scenario` expects. */
export const scenarioText = (session: Session): string =>
  withMutant(session, session.engine.scenarioOf(session.node.moment))

/** A link to the step on screen, with the rest of its branch. */
export const linkTo = async (session: Session): Promise<string> => {
  const { engine, lesson, node, root } = session
  const [setup] = withMutant(session, engine.scenarioOf(root.moment)).split("----")
  const text = setup + branchOf(node).slice(1).map(({ moment }) => `${moment.line}\n`).join("")
  const fragment = await fragmentOf({
    text,
    ...(node.next === undefined ? {} : { step: node.moment.depth }),
    ...(lesson === undefined ? {} : { lesson })
  })
  return location.href.split("#")[0] + fragment
}

/** Opens the run of the page's URL, if the URL has one. */
export const openLink = async (): Promise<void> => {
  if (location.hash.length <= 1) return
  try {
    const { lesson, step, text } = await readFragment(location.hash)
    if (lesson !== undefined && !Object.hasOwn(data.lessons, lesson)) throw new Error(`link: no lesson ${lesson}`)
    if (!open({ text, name: "link", at: "end" })) return
    const linked = getSession()
    const branch = branchOf(linked.node)
    if (step !== undefined && step >= branch.length) {
      throw new Error(`link: "step=${step}" is past the last step, ${branch.length - 1}`)
    }
    if (lesson !== undefined) graft(lesson, linked, branch)
    const shown = branchOf(getSession().node)
    goTo(shown[step ?? branch.length - 1] ?? shown.at(-1)!)
  } catch (error) {
    fail((error as Error).message)
  }
}

/** Opens the lesson, and repeats the linked run in it, so that the lesson's text and challenge apply. */
const graft = (lesson: string, linked: Session, branch: ReadonlyArray<Session["node"]>): void => {
  openLesson(lesson)
  if (getSession().mutant !== linked.mutant) getSession().setRules({ mutant: linked.mutant })
  goTo(branch.slice(1).reduce((node, { moment }) => node.after(moment.line), getSession().root))
}

/** Opens the scenario that the page was written with, or else the first lesson. */
export const openDefault = (): void => {
  const { mutant, scenario } = data.opened ?? {}
  if (scenario !== undefined && open({ text: scenario, mutant })) return
  const { error } = getSession()
  openLesson(firstLesson)
  if (scenario === undefined && mutant !== undefined) getSession().setRules({ mutant })
  if (error !== undefined) fail(error)
}
