/** The session as a link and as scenario text, and the way back. */
import { lessonName, lessonNamed, namesNear } from "../../lessonNames.ts"
import { data } from "../engine/data.ts"
import { firstLesson, openLesson, partOf } from "../lessons/parts.ts"
import { positionOf } from "../lessons/position.ts"
import { resumeLesson } from "../lessons/place.ts"
import { notesOf, withNotes } from "../session/editNotes.ts"
import {
  attempt,
  fail,
  getSession,
  goTo,
  markWorthKeeping,
  open,
  pathTo,
  preferFullView,
  setRules
} from "../session/session.ts"
import type { Session } from "../session/session.ts"
import { branchOf } from "./branches.ts"
import { isAboutLocks, lockLesson, withoutLooks } from "./earlierLocks.ts"
import { withEpoch } from "./earlierShards.ts"
import { fragmentOf, readFragment } from "./link.ts"
import type { Linked } from "./link.ts"

/** The edits with which the run was made, in this tab or before it was shared. */
const editNotes = ({ madeWith, rules }: Session): Array<string> => [...new Set([...madeWith, ...notesOf(rules)])]

/** A scenario that names the session's edits, and its mutant in place of the one that the run began with. */
const withRules = (session: Session, text: string): string => {
  const { mutant } = session
  return withNotes(
    editNotes(session),
    (mutant === undefined ? "" : `mutant ${mutant}\n`) + text.replace(/^mutant .*\n/m, "")
  )
}

/** The run up to the step on screen, with the output that `lockstep scenario` expects. */
export const scenarioText = (session: Session): string =>
  withRules(session, session.engine.scenarioOf(session.node.moment))

const pageUrl = (): string => location.href.split("#")[0]!

/** A link to the step on screen, with the rest of its branch. */
export const linkTo = async (session: Session): Promise<string> => {
  const { engine, lesson, node, root } = session
  const [setup] = engine.scenarioOf(root.moment).split("----")
  const text = setup + branchOf(node).slice(1).map(({ moment }) => `${moment.line}\n`).join("")
  const fragment = await fragmentOf({
    text: withRules(session, text),
    ...(node.next === undefined ? {} : { step: node.moment.depth }),
    // A lesson's text and its mark "Solved" do not apply to edited rules.
    ...(lesson === undefined || editNotes(session).length > 0 ? {} : { lesson })
  })
  return pageUrl() + fragment
}

/** The address of the step on screen: a lesson's name at its start, and otherwise a link, if the run fits into one. */
export const addressOf = async (session: Session): Promise<string> => {
  const position = positionOf(session)
  return position?.index === 0 && position.arrived && session.node.next?.isOwn !== true
    ? `${pageUrl()}#${lessonName(position.part.id)}`
    : linkTo(session).catch(pageUrl)
}

/** Opens the lesson and repeats the linked steps in it, so that the lesson's text and challenge apply. */
const enterLesson = (id: string, { mutant, node }: Session): void => {
  if (partOf(id) === undefined) throw new Error(`link: no lesson ${id}`)
  openLesson(id)
  if (getSession().mutant !== mutant) setRules({ mutant })
  try {
    goTo(pathTo(node).slice(1).reduce((at, { moment }) => at.after(moment.line), getSession().root))
  } catch (error) {
    throw new Error(`link: the run does not fit lesson ${id}: ${(error as Error).message}`)
  }
  if (positionOf(getSession())?.index !== -1) return
  markWorthKeeping()
  // A run that leaves the lesson's text may use what the simple view does not draw.
  preferFullView(true)
}

const openLinked = ({ lesson, step, text }: Linked): void => {
  if (!open({ text, lesson, name: "link", at: "end" })) return
  if (lesson !== undefined) enterLesson(lesson, getSession())
  if (step === undefined) return
  const path = pathTo(getSession().node)
  if (step < path.length) goTo(path[step]!)
  else if (path.at(-1)!.refused.length === 0) {
    throw new Error(`link: "step=${step}" is past the last step, ${path.length - 1}`)
  }
}

/** A run of locks that today's rules cannot repeat gives way to the lesson on locks. */
const openStored = (linked: Linked): void => {
  attempt(() => openLinked(withEpoch(withoutLooks(linked))))
  if (getSession().error === undefined || !isAboutLocks(linked)) return
  openLesson(lockLesson)
  fail("link: this run does not fit the rules of locks, which changed after version 0.11.0. This lesson shows them.")
}

/** Opens the lesson or the run of the page's URL, if the URL has one. */
export const openLink = async (): Promise<void> => {
  if (location.hash.length <= 1) return
  const [name, ids] = [location.hash.slice(1), Object.keys(data.lessons)]
  const lesson = lessonNamed(name, ids)
  if (lesson !== undefined) return openLesson(lesson)
  const near = /^[\w-]{1,80}$/.test(name) ? namesNear(name, ids) : []
  if (near.length > 0) return fail(`link: no lesson #${name}; did you mean #${near.join(" or #")}?`)
  await readFragment(location.hash).then(openStored, (error: Error) => fail(error.message))
}

/** Opens the lesson or scenario that the page was written with, or else the first lesson. */
export const openDefault = (): void => {
  const { lesson, mutant, scenario } = data.opened ?? {}
  if (lesson !== undefined) return openLesson(lesson)
  if (scenario !== undefined && open({ text: scenario, mutant })) return
  const { error } = getSession()
  if (mutant !== undefined || !resumeLesson()) openLesson(firstLesson)
  if (scenario === undefined && mutant !== undefined) setRules({ mutant })
  if (error !== undefined) fail(error)
}
