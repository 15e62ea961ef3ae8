/** What TLC is given of a model: a module that gives the constants of a specification their values, and its configuration. */

export interface Module {
  readonly name: string
  readonly tla: string
  readonly cfg: string
  /** The specification's variables, where TLC is to tell its states apart by numbers (spec/Memo.tla). */
  readonly view?: ReadonlyArray<string>
}

/** The module with such a view. */
export const numbered = (module: Module, view: ReadonlyArray<string>): Module => ({
  ...module,
  view,
  tla: module.tla.replace(/====\n$/, `\nMCView == Numbered(<<${view.join(", ")}>>)\n====\n`),
  cfg: module.cfg.replace("CHECK_DEADLOCK", "VIEW MCView\nCHECK_DEADLOCK")
})

/** The module without that view, for a search that tells states apart by itself. */
export const withoutView = (module: Module): Module => ({ ...module, cfg: module.cfg.replace("VIEW MCView\n", "") })

/** How TLC labels the steps of one action of one server or client. */
export const edgeLabel = (action: string, actor: string | number): string => `${action}_${actor}`

/** The actions of somebody, by their names in the specification. */
export interface Actor {
  readonly id: string | number
  readonly actions: ReadonlyArray<string>
}

/**
 * The specification `MCSpec`, whose steps are these. TLC names an edge after the definition at which its decomposition of
 * Next stops, without parameters. It stops at a conjunction: so everybody gets one of their own for each action. `init` and `vars`:
 * what the specification begins with, and all that changes in it.
 */
export const nextOf = (actors: ReadonlyArray<Actor>, init = "Init", vars = "vars"): string => `
${actors.flatMap(({ actions, id }) => actions.map((action) => `${edgeLabel(action, id)} == TRUE /\\ ${action}(${JSON.stringify(id)})`)).join("\n")}

MCNext ==
${actors.flatMap(({ actions, id }) => actions.map((action) => `  \\/ ${edgeLabel(action, id)}`)).join("\n")}

MCSpec == ${init} /\\ [][MCNext]_${vars}
`

/** A section of a configuration; nothing without names. */
export const section = (title: string, names: ReadonlyArray<string>): string =>
  names.length === 0 ? "" : `${title}\n  ${names.join("\n  ")}\n`

/** The sections for what must hold: of states, and of steps. */
export const checked = (properties: ReadonlyArray<{ readonly name: string; readonly reads: string }>): string => {
  const names = (ofSteps: boolean) => properties.filter(({ reads }) => (reads === "step") === ofSteps).map(({ name }) => name)
  return section("INVARIANTS", names(false)) + section("PROPERTIES", names(true))
}

/** A set of strings. */
export const stringSet = (strings: ReadonlyArray<string>): string => `{${strings.map((text) => JSON.stringify(text)).join(", ")}}`
