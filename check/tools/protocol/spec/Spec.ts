/** A TLA+ module and its configuration as something to ask. States and labels are numbers of values. */

/** A step, or an initial state. */
export interface Edge {
  /** The sequence of the action's name and its arguments. */
  readonly label: number
  readonly to: number
  /** False beyond a CONSTRAINT or an ACTION_CONSTRAINT: TLC checks such a step's properties, and goes no further. */
  readonly inside: boolean
  /** Shared by the targets that SYMMETRY or VIEW identify. 0 without them, and beyond a constraint. */
  readonly sameAs: number
  /** With `properties`: the first false invariant of the target, or else the first false property of the step. */
  readonly violates?: string
}

/** A definition that mentions the next state. */
export interface ActionDefinition {
  readonly name: string
  readonly parameters: ReadonlyArray<string>
  /** As in `Lease.tla:7`. */
  readonly place: string
  readonly text: string
}

export interface Description {
  readonly variables: ReadonlyArray<string>
  readonly actions: ReadonlyArray<ActionDefinition>
  readonly modelValues: ReadonlyArray<string>
  readonly invariants: ReadonlyArray<string>
  /** The parts of each PROPERTY that are conditions on initial states or on steps. */
  readonly stepProperties: ReadonlyArray<string>
  /** The conditions on initial states, unless a condition on steps makes them the Init of a refined specification. */
  readonly onlyInitial?: ReadonlyArray<string>
  /** The parts of each PROPERTY that need whole behaviours, such as liveness and fairness. No edge reports them. */
  readonly unchecked: ReadonlyArray<string>
  readonly symmetry: boolean
  readonly view: boolean
  /** Whether there is a CONSTRAINT or an ACTION_CONSTRAINT. */
  readonly constraint: boolean
  /** If true, a state without any edge is an error. As in TLC, an edge beyond a constraint counts. */
  readonly checksDeadlock: boolean
  /** How the text that TLC read differs from the files. */
  readonly notes: ReadonlyArray<string>
  /** The version of TLC and its known faults, as one line. */
  readonly versionNote?: string
}

/** A reason why what TLC evaluates may not be what the module means. */
export interface Doubt {
  /** It can follow "but". */
  readonly reason: string
  /** Whether the only fault is that the module allows further steps. Each behaviour of TLC is then a real one. */
  readonly lacksSteps: boolean
}

/** What a finding must say about the module and about TLC. */
export interface Caveats {
  /** TLC's warnings, and the parts of the specification that it leaves out. */
  readonly notes: ReadonlyArray<string>
  readonly doubts: ReadonlyArray<Doubt>
}

/** The left side of a `~>`, or of a `=>` before a temporal formula. */
export interface Premise {
  readonly property: string
  readonly place: string
  readonly text: string
}

export interface InitOptions {
  /** Evaluates the configuration's invariants and step properties, and sets `violates`. */
  readonly properties?: boolean
}

export interface NextOptions extends InitOptions {
  /** A step that passes through one of these operators is named after the outermost of them. */
  readonly names?: ReadonlyArray<string>
  /** Only the steps that pass through this operator, named after it. The other actions are not evaluated. */
  readonly action?: string
}

/** A state, or the states before and after a step. A state is an edge's target, or any record of the variables. */
export type Subject = readonly [number] | readonly [before: number, after: number]

export interface Spec {
  readonly name: string
  /** The model value that is `null` in TypeScript. */
  readonly nil: string
  describe(): Promise<Description>
  init(options?: InitOptions): Promise<ReadonlyArray<Edge>>
  /** The edges of each state, as often as TLC generates them. The states must be targets of this object's edges. */
  next(states: ReadonlyArray<number>, options?: NextOptions): Promise<ReadonlyArray<ReadonlyArray<Edge>>>
  /**
   * The false condition that stops a step, with its file and line. Undefined if the step exists, or if Next does not
   * apply the action to these arguments. A missing or undefined argument matches any.
   */
  whyNot(state: number, action: string, args: ReadonlyArray<unknown>): Promise<string | undefined>
  /**
   * The truth of a definition without parameters, for each subject; undefined where TLC cannot evaluate it. `[]P` counts
   * as P, and `[][A]_v` as `[A]_v`. The whole result is undefined if the module has no such predicate of that kind.
   */
  judge?(
    name: string,
    kind: "state" | "step",
    subjects: ReadonlyArray<Subject>
  ): Promise<ReadonlyArray<boolean | undefined> | undefined>
  /**
   * The conjunct that makes an invariant false in a state, as lines with its place, the definitions around it and the
   * values of their bound variables. Without a state, the name is that of any definition without variables.
   */
  falseConjunct?(invariant: string, state: number | undefined): Promise<ReadonlyArray<string>>
  /** Makes any record of the variables a state that `next` accepts, and returns that state. */
  admit?(state: number): Promise<number>
  /** A doubt for each PROPERTY that is a state predicate. The caveats have these too. */
  statePredicates?(): Promise<ReadonlyArray<Doubt>>
  /** The premises that are false in these states and in those of all earlier calls. */
  unmetPremises?(states: ReadonlyArray<number>): Promise<ReadonlyArray<Premise>>
  /** The caveats of all answers so far. It waits for the description, and for no other question. */
  caveats?(): Promise<Caveats>
  /** Ends Java at once. Open and later questions are rejected. */
  close(): Promise<void>
  [Symbol.asyncDispose](): Promise<void>
}

export interface SpecOptions {
  /** The configuration file. Default: the `.cfg` beside the module. */
  readonly config?: string | undefined
  /** Further directories with modules. */
  readonly library?: ReadonlyArray<string> | undefined
  /** The model value that is `null` in TypeScript; the others are strings. Default: `Nil`. */
  readonly nil?: string | undefined
  /** The path of TLC's jar. Default: `$TLA2TOOLS_JAR`, or else the pinned jar. */
  readonly jar?: string | undefined
  /** Further arguments for Java, such as `-Xmx4g`. */
  readonly java?: ReadonlyArray<string> | undefined
  /** Reuses one JVM for successive small modules. It has no effect without `jar`, or with `java`. */
  readonly resident?: boolean | undefined
  /** Closes the specification; questions are then rejected with the signal's reason. */
  readonly signal?: AbortSignal | undefined
  /** Receives the output of `Print` and `PrintT`, with file and line. Default: stderr. */
  readonly onPrint?: ((line: string) => void) | undefined
}
