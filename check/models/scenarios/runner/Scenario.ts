/**
 * Scenario files: blocks of comments and commands, each with a line `----` and the output that it must have.
 * docs/check/scenarios.md describes the language. The stepper runs the commands; this file adds marks, branches and output.
 */
import type { Message } from "../../../../src/raft/Message.ts"
import type { Server } from "../../../../src/raft/Server.ts"
import type { LocalStep } from "../../../tools/explorer/Model.ts"
import type { Cluster } from "../cluster/Cluster.ts"
import { changesOf, stateLinesOf } from "./ModelRun.ts"
import { pathTo } from "../story/Moment.ts"
import { isSameLine } from "../story/Notation.ts"
import { Output } from "../story/Output.ts"
import { parse, ScenarioError, Stuck } from "../story/Parse.ts"
import type { Line } from "../story/Parse.ts"
import { isSetting } from "../story/RaftRun.ts"
import { Impossible, Refused, ScriptError } from "../story/Script.ts"
import { begin, mutantIn, step } from "./ScenarioStep.ts"
import type { Moment } from "./ScenarioStep.ts"

/** A moment, and the branches that the scenario takes from it, in the order of the file. */
export interface Tree {
  readonly moment: Moment
  /** The line of the file whose command led here. */
  readonly line: number
  /** The latest comment above that command in its block. */
  readonly comment?: string
  /** The names that `mark` gave this moment. */
  readonly marks: ReadonlyArray<string>
  readonly children: ReadonlyArray<Tree>
}

/** A block whose output isn't what the file says; `line` is the first line that differs. */
export interface Difference {
  readonly line: number
  readonly expected: ReadonlyArray<string>
  readonly found: ReadonlyArray<string>
  /** The last block has no `----` yet, behind which its output would be. */
  readonly isOpen?: true
}

export interface ScenarioResult {
  /** The text with the output as it is now. */
  readonly text: string
  readonly differences: ReadonlyArray<Difference>
  /** The lines `violates …` of the output. */
  readonly violations: ReadonlyArray<string>
  /** The moment at the end. */
  readonly moment: Moment
  /** The runs as trees, one for each `servers`. */
  readonly trees: ReadonlyArray<Tree>
  /** The cluster at the end; a run of a model has none. */
  readonly cluster?: Cluster
  /** The servers as they began (at the last `servers`), and every step that led from there to the end. */
  readonly servers: ReadonlyArray<Server>
  readonly steps: ReadonlyArray<LocalStep<Server, Message>>
  /** Every course that the story takes, with those that it left by `back to` and `servers`. */
  readonly courses: ReadonlyArray<Course>
}

/** From the servers as they began, step by step. */
export interface Course {
  readonly servers: ReadonlyArray<Server>
  readonly applyAlone: boolean
  readonly steps: ReadonlyArray<LocalStep<Server, Message>>
  /** For each step, the line of the file whose command led to it. */
  readonly lines?: ReadonlyArray<number>
}

interface Node extends Tree {
  moment: Moment
  readonly parent?: Node
  readonly marks: Array<string>
  readonly children: Array<Node>
}

const nodeOf = (moment: Moment, { line, words }: Line): Node => ({
  moment,
  line,
  marks: [],
  children: [],
  ...(words === "" ? {} : { comment: words })
})

const courseOf = (end: Node): Course => {
  const path = pathTo(end)
  const first = path[0]!.moment
  if (first.kind === "model") return { servers: [], applyAlone: false, steps: [] }
  const stepsTo = (moment: Moment): Course["steps"] => moment.kind === "raft" ? moment.event.steps : []
  return {
    servers: [...first.servers.values()],
    applyAlone: first.applyAlone,
    steps: path.flatMap(({ moment }) => stepsTo(moment)),
    lines: path.flatMap(({ line, moment }) => stepsTo(moment).map(() => line))
  }
}

const noCluster = `the first command must be "servers n"`

/** Follows the commands of a file. */
class Run {
  readonly roots: Array<Node> = []
  /** The ends of the branches that `back to` and `servers` have left. */
  readonly left: Array<Node> = []
  readonly violations: Array<string> = []
  readonly output = new Output()
  readonly #isStrict: boolean
  #at: Node | undefined
  #mutant: Line | undefined
  #marks = new Map<string, Node>()
  #violated = new Set<string>()

  /** In a strict run, a message that its receiver ignores must be declared by `nothing:`. */
  constructor(isStrict: boolean) {
    this.#isStrict = isStrict
  }

  get at(): Node {
    if (this.#at === undefined) throw new ScriptError(noCluster)
    return this.#at
  }

  /** The output of the block that ends here. The line `mutant ID` may be a block of its own. */
  endBlock(): ReadonlyArray<string> {
    if (this.#at === undefined && this.#mutant !== undefined) return []
    const { moment } = this.at
    return moment.kind === "raft" ? this.output.end(moment) : this.output.take()
  }

  command(line: Line): void {
    const { text } = line
    const [verb, ...words] = text.split(/\s+/)
    if (mutantIn(text) !== undefined) {
      if ((this.#at ?? this.#mutant) !== undefined) throw new ScriptError(`"mutant ID" must be the first command`)
      this.#mutant = line
    } else if (verb === "servers" || verb === "model") this.#begin(line)
    else if (this.#at?.moment.kind !== "model" && isSetting(text)) this.#setUp(verb!, text)
    else if (verb === "mark") this.#mark(words.join(" "))
    else if (verb === "back") this.#back(text)
    else if (!this.#print(text)) this.#step(line)
  }

  #print(text: string): boolean {
    const { moment } = this.at
    if (moment.kind === "raft") return this.output.print(moment, text)
    if (text === "show") { for (const line of stateLinesOf(moment)) this.output.add(line) }
    return text === "show"
  }

  #begin(line: Line): void {
    const root = nodeOf(begin(this.#mutant === undefined ? [line.text] : [this.#mutant.text, line.text]), line)
    this.roots.push(root)
    this.#jumpTo(root)
    this.#marks = new Map()
    this.#violated = new Set()
  }

  #setUp(verb: string, text: string): void {
    if (this.#at?.moment.depth !== 0) throw new ScriptError(`"${verb}" must come right after "servers n"`)
    this.#at.moment = begin([...this.#at.moment.setup, text])
  }

  #mark(name: string): void {
    const { at } = this
    if (name === "") throw new ScriptError(`expected "mark NAME", found "mark"`)
    at.marks.push(name)
    this.#marks.set(name, at)
  }

  #back(text: string): void {
    const name = /^back\s+to\s+(.+)$/.exec(text)?.[1]
    if (name === undefined) throw new ScriptError(`expected "back to NAME", found "${text}"`)
    const marked = this.#marks.get(name)
    if (marked === undefined) throw new ScriptError(`no mark ${name}`)
    this.#jumpTo(marked)
  }

  #jumpTo(node: Node): void {
    if (this.#at !== undefined) this.left.push(this.#at)
    this.#at = node
    if (node.moment.kind === "raft") this.output.jumpTo(node.moment)
  }

  /** The moments of a command, which also go into the output. */
  #momentsOf(text: string): ReadonlyArray<Moment> {
    const { moment } = this.at
    if (moment.kind === "model") {
      const moments = step(moment, text)
      for (const line of moments.flatMap((next) => changesOf(next).added)) this.output.add(line)
      return moments
    }
    const moments = step(moment, text)
    const ignored = moments[0]?.event.ignored
    if (this.#isStrict && ignored !== undefined && !text.startsWith("nothing:")) throw new Refused(text, ignored)
    this.output.note(text, moments)
    return moments
  }

  #step(line: Line): void {
    const { text } = line
    for (const moment of this.#momentsOf(text)) {
      const node = { ...nodeOf(moment, line), parent: this.at }
      this.at.children.push(node)
      this.#at = node
    }
    for (const name of this.at.moment.violated) {
      if (this.#violated.has(name)) continue
      this.#violated.add(name)
      const violation = `violates ${name}: ${text}`
      this.violations.push(violation)
      this.output.add(violation)
    }
  }
}

/** Calls `run`, and adds the file and the line to its error. */
const located = <A>(file: string, line: number, run: () => A): A => {
  try {
    return run()
  } catch (error) {
    if (error instanceof Impossible) throw new Stuck(file, line, error.message)
    if (error instanceof ScriptError) throw new ScenarioError(file, line, error.message)
    // Anything else is thrown by the rules themselves, when one of them is broken.
    throw new Stuck(file, line, String(error))
  }
}

/** The mutant that a scenario names in its first command. */
export const mutantOf = (text: string, file = "scenario"): string | undefined => {
  const [first] = parse(text, file).blocks.flatMap(({ commands }) => commands)
  return first && located(file, first.line, () => mutantIn(first.text))
}

/**
 * The runs of a scenario, one for each `servers`. Output is not compared, and a message may be ignored without
 * `nothing:`, so the scenario also opens under other rules. Throws as `runScenario` does.
 */
export const openScenarios = (text: string, file = "scenario"): ReadonlyArray<Tree> => {
  const run = new Run(false)
  for (const { commands } of parse(text, file).blocks) {
    for (const command of commands) located(file, command.line, () => run.command(command))
  }
  if (run.roots.length === 0) throw new ScenarioError(file, 1, noCluster)
  return run.roots
}

/** The first run of a scenario. */
export const openScenario = (text: string, file?: string): Tree => openScenarios(text, file)[0]!

/**
 * Runs the scenario. Text without any output gets it (as `text`), so this also completes a list of commands.
 * Throws a `ScenarioError` for a command that can't be understood, a `Stuck` for one that can't happen.
 */
export const runScenario = (text: string, file: string): ScenarioResult => {
  const { blocks, rest } = parse(text, file)
  const run = new Run(true)
  const rewritten: Array<string> = []
  const differences: Array<Difference> = []
  for (const block of blocks) {
    for (const command of block.commands) located(file, command.line, () => run.command(command))
    const at = block.commands.at(-1)?.line ?? block.outputLine! - 1
    const found = located(file, at, () => run.endBlock())
    rewritten.push([...block.source, ...found].join("\n"))
    const first = found.findIndex((line, n) => !isSameLine(block.output[n], line))
    const differs = first >= 0 ? first : found.length
    if (block.outputLine === undefined || first >= 0 || block.output.length > found.length) {
      const isOpen = block.outputLine === undefined ? { isOpen: true } as const : {}
      differences.push({ line: (block.outputLine ?? at + 1) + differs, expected: block.output, found, ...isOpen })
    }
  }
  if (run.roots.length === 0) throw new ScenarioError(file, 1, noCluster)
  const last = courseOf(run.at)
  const { moment } = run.at
  return {
    text: `${[...rewritten, ...rest].join("\n")}\n`,
    differences,
    violations: run.violations,
    moment,
    trees: run.roots,
    ...(moment.kind === "raft" ? { cluster: moment.internal.cluster.fork() } : {}),
    servers: last.servers,
    steps: last.steps,
    courses: [...run.left.map(courseOf), last].filter(({ steps }) => steps.length > 0)
  }
}

/** The command that leads to a moment, as a file must write it. */
const commandTo = (moment: Moment): string =>
  moment.kind === "raft" && moment.event.type === "deliver" && moment.event.ignored !== undefined
    ? `nothing: ${moment.line}`
    : moment.line

/** The run up to this moment as a scenario with its output, one block for each event. */
export const scenarioOf = (moment: Moment): string => {
  const blocks = [moment.setup.join("\n"), ...pathTo(moment).slice(1).map(commandTo)]
  return runScenario(blocks.map((commands) => `${commands}\n----\n`).join("\n"), "scenario").text
}
