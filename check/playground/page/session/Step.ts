/** A run's commands without its states, so that other rules can repeat them and the browser can store them. */

export interface Step {
  readonly line: string
  readonly comment: string | undefined
  readonly isOwn: boolean
  readonly children: ReadonlyArray<Step>
  readonly refused: ReadonlyArray<Step>
  readonly next: Step | undefined
}

/** A step in a flat list, because `JSON.stringify` overflows the stack on a long run. */
export interface SavedStep {
  readonly line: string
  readonly comment: string | undefined
  readonly isOwn: boolean
  /** The index of the step before; -1 for a root. */
  readonly parent: number
  /** Whether Next leads from the parent to this step. */
  readonly isNext: boolean
}

/** Each step of the trees with its saved form. A parent precedes its children. */
export const flatten = (roots: ReadonlyArray<Step>): Map<Step, SavedStep> => {
  const saved = new Map<Step, SavedStep>()
  const add = (step: Step, parent: number, isNext: boolean): unknown =>
    saved.set(step, { line: step.line, comment: step.comment, isOwn: step.isOwn, parent, isNext })
  for (const root of roots) add(root, -1, false)
  let index = 0
  for (const { children, next, refused } of saved.keys()) {
    for (const child of [...children, ...refused]) add(child, index, child === next)
    index++
  }
  return saved
}

/** The steps of a flat list, in its order, linked as trees again. */
export const unflatten = (saved: ReadonlyArray<SavedStep>): ReadonlyArray<Step> => {
  const steps: Array<Step & { children: Array<Step>; next: Step | undefined }> = []
  for (const { comment, isNext, isOwn, line, parent } of saved) {
    const step = { line, comment, isOwn, children: [], refused: [], next: undefined }
    steps[parent]?.children.push(step)
    if (isNext) steps[parent]!.next = step
    steps.push(step)
  }
  return steps
}

/** The first step of a branch with these commands. */
export const branchWith = (lines: ReadonlyArray<string>): Step | undefined =>
  unflatten(lines.map((line, n) => ({ line, comment: undefined, isOwn: false, parent: n - 1, isNext: n > 0 })))[0]
