/** Opens a module as a `Spec`, whose questions TLC's evaluator answers (java/Oracle.java). */
import { basename } from "node:path"
import { fileURLToPath } from "node:url"
import { didYouMean } from "../../support/fields.ts"
import { versionNote } from "../../tlc/version.ts"
import { checkOptions } from "../finding/options.ts"
import { normal, numberOf, ProtocolError, valueOf } from "../values/index.ts"
import { checkFiles } from "./causes.ts"
import { namesIn, sectionsOf } from "./config.ts"
import { falseConjunct } from "./conjunct.ts"
import { doubtAboutPredicate, doubtsAbout, notesOf } from "./hazards.ts"
import { judgeBy, stateText } from "./judge.ts"
import { sourceOf } from "./readable.ts"
import { Session } from "./Session.ts"
import { oneLine } from "./Sources.ts"
import type { ActionDefinition, Description, Spec, SpecOptions } from "./Spec.ts"
import { originalLine } from "./Translation.ts"

/** Only such a name can be an action's, and be a word of a question. */
const isName = (name: string): boolean => /^[\w!]+$/.test(name)

const describe = async (session: Session, config: string, nil: string): Promise<Description> => {
  const { texts } = await session.ask("describe")
  const [variables = [], invariants = [], initial = [], steps = [], temporal = [], modelValues = [], actions = []] =
    texts.slice(0, 7).map((text) => text === "" ? [] : text.split("\n"))
  const [hasSteps, symmetry = false, view = false, constraint = false, checksDeadlock = false] = texts.slice(7).map(
    (text) => text === "true"
  )
  if (!hasSteps) throw new ProtocolError(`${config}: the configuration needs SPECIFICATION, or INIT and NEXT`)
  const isStray = nil !== "Nil" && !modelValues.includes(nil)
  const hint = isStray ? didYouMean(nil, modelValues) : ""
  if (hint !== "") throw new ProtocolError(`${config}: nil names ${nil}, which is not a model value${hint}`)
  const { readable, replies, sources } = session
  // TLC names a part of a property that has no definition of its own by its position.
  const named = (name: string): string =>
    name.replace(
      /^line (\d+), col .* of module (\w+)$/,
      (_, line: string, module: string) =>
        `the property at ${module}.tla:${originalLine(Number(line), readable.translations?.get(module))}`
    )
  const distinct = (names: ReadonlyArray<string>): ReadonlyArray<string> => [...new Set(names.map(named))]
  replies.variables = variables
  replies.properties = [...invariants, ...initial, ...steps].map(named)
  return {
    variables,
    actions: actions.flatMap((action): ReadonlyArray<ActionDefinition> => {
      const [span, name, ...parameters] = action.split(",")
      const excerpt = sources.excerpt(span!)
      return excerpt === undefined ? [] : [{ name: name!, parameters, ...excerpt }]
    }),
    modelValues,
    invariants: distinct(invariants),
    stepProperties: distinct([...initial, ...steps]),
    onlyInitial: steps.length === 0 ? distinct(initial) : [],
    unchecked: distinct([...temporal, ...namesIn(sectionsOf(sourceOf(config)), /^(?:POSTCONDITIONS?|_POSSIBLE)$/)]),
    symmetry,
    view,
    constraint,
    checksDeadlock,
    versionNote: versionNote(texts[12]!),
    notes: [...readable.notes, ...isStray ? [`nil names ${nil}, which is not a model value: no value is null`] : []]
  }
}

/** Starts Java in the background. A missing file throws at once; every other failure rejects the questions. */
export const tla = (file: string | URL, options: SpecOptions = {}): Spec => {
  checkOptions("tla", options)
  const module = file instanceof URL ? fileURLToPath(file) : file
  const { config = module.replace(/\.tla$/, ".cfg"), nil = "Nil" } = options
  checkFiles(module, config, options.library)
  const name = basename(module, ".tla")
  const session = new Session(module, config, nil, options)
  const predicates = session.ask("predicates").then(({ texts }) => texts.map(doubtAboutPredicate))
  const described = describe(session, config, nil)
  // The questions report the failure.
  predicates.catch(() => {})
  described.catch(() => {})

  const theirs = (state: number): number => {
    const number = session.replies.theirs.get(state)
    if (number === undefined) throw new ProtocolError(`${name}.tla: no edge of this specification led to the state`)
    return number
  }
  const ask: Session["ask"] = async (question) => {
    await described
    return session.ask(question)
  }
  // The oracle keeps one list of names, and several tools may be asking it.
  let listed = "names"
  const list = (names: ReadonlyArray<string>): Promise<unknown> | undefined => {
    const question = ["names", ...names.filter(isName)].join(" ")
    return question === listed ? undefined : ask(listed = question)
  }
  const close = (): Promise<void> => session.close()
  return {
    name,
    nil,
    describe: () => described,
    init: async ({ properties = false } = {}) => (await ask(`init ${Number(properties)}`)).edges[0]!,
    next: async (states, { action, names = [], properties = false } = {}) => {
      if (action !== undefined && !isName(action)) return states.map(() => [])
      const question = `next ${Number(properties)} ${action ?? "*"} ${states.map(theirs).join(" ")}`
      const [, { edges }] = await Promise.all([list(names), ask(question)])
      return edges
    },
    whyNot: async (state, action, args) => {
      if (!isName(action)) return undefined
      const wanted = args.map((arg) => arg === undefined ? undefined : valueOf(normal(numberOf(arg))))
      for (const text of (await ask(`why ${action} ${theirs(state)}`)).texts) {
        const [number, span] = text.split("\n")
        const label = valueOf(session.replies.ours[Number(number)]!) as ReadonlyArray<unknown>
        if (!wanted.every((arg, k) => arg === undefined || arg === label[k + 1])) continue
        const excerpt = session.sources.excerpt(span!)
        return excerpt && `${excerpt.place}: ${oneLine(excerpt.text.replace(/\\\*.*/g, ""), 200)}`
      }
      return undefined
    },
    judge: judgeBy(ask, session),
    falseConjunct: async (invariant, state) => {
      await described
      return falseConjunct(session, invariant, state)
    },
    admit: async (state) => {
      await described
      const { texts } = await ask(`admit ${stateText(session.replies, state)}`)
      return session.replies.ours[Number(texts[0])]!
    },
    statePredicates: () => predicates,
    unmetPremises: async (states) =>
      (await ask(["premises", ...states.map(theirs)].join(" "))).texts.flatMap((text) => {
        const [property, span] = text.split("\n")
        const excerpt = session.sources.excerpt(span!)
        return excerpt === undefined ? [] : [{ property: property!, ...excerpt }]
      }),
    caveats: async () => {
      await described
      const [model, warned] = [session.model!, await session.warned()]
      return { notes: notesOf(warned.warnings, model), doubts: [...doubtsAbout(warned, model), ...await predicates] }
    },
    close,
    [Symbol.asyncDispose]: close
  }
}

/** Why the specification has no such step, as one indented line of a finding. */
export const refusal = async (
  spec: Spec,
  state: number,
  action: string,
  args: ReadonlyArray<unknown>
): Promise<string> => {
  const condition = await spec.whyNot(state, action, args)
  if (condition !== undefined) return `  false here: ${condition}`
  return `  Next does not reach ${action}${args.length === 0 ? "" : " with these arguments"} in this state`
}
