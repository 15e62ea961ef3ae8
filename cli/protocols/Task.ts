/** The messages between a command and the thread that runs the user's code. */
import type {
  Counts,
  CoverOptions,
  EqualOptions,
  ExploreOptions,
  Finding,
  FollowOptions,
  TlcOptions
} from "../../entries/protocol.ts"

export interface ModuleFiles {
  readonly module: string
  readonly config: string | undefined
  readonly library: ReadonlyArray<string>
  readonly nil: string | undefined
}

/** `file` is the twin, the driver or the log. */
export type Task =
  | { readonly tool: "explore"; readonly workers?: number; readonly file: string; readonly options: ExploreOptions }
  | { readonly tool: "tlc"; readonly spec: ModuleFiles; readonly options: TlcOptions }
  | { readonly tool: "twin"; readonly spec: ModuleFiles }
  | Against<"equal", EqualOptions<object>>
  | Against<"cover", CoverOptions>
  | Against<"follow", FollowOptions>

/** A check of a file against a module. */
interface Against<Tool, Options> {
  readonly tool: Tool
  readonly spec: ModuleFiles
  readonly file: string
  readonly options: Options
}

export const defaultMemoryMb = 4096

/** Each thread of `explore` loads the user's file, and has its own heap. */
export const mostWorkers = 16

export interface TaskLimits {
  readonly timeoutMs: number | undefined
  readonly memoryMb: number | undefined
  readonly maxStates: number | undefined
}

export type Outcome =
  | { readonly kind: "finding"; readonly finding: Finding }
  | { readonly kind: "skeleton"; readonly text: string; readonly notes: ReadonlyArray<string> }
  /** `finding` has the behaviour that leads to an expression that TLC cannot evaluate. */
  | { readonly kind: "badInput" | "missingTool"; readonly message: string; readonly finding?: Finding | undefined }
  /** A bug in Lockstep. */
  | { readonly kind: "defect"; readonly error: unknown }

/** A search with several threads must be repeated with one. */
export interface Disagreement {
  readonly kind: "disagreement"
}

export type Message =
  | Outcome
  | Disagreement
  | { readonly kind: "progress"; readonly counts: Counts }
  | { readonly kind: "outOfMemory" }

export const readsStdin = (task: Task): boolean => task.tool === "follow" && task.file === "-"

/** The file that a message about the task names. */
export const subjectOf = (task: Task): string => "file" in task ? task.file : task.spec.module
