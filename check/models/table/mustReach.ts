/** Selects by name, from `sometimes`, the predicates that a model must reach. */
export const mustReach = <Predicate>(
  model: string,
  names: ReadonlyArray<string>,
  sometimes: ReadonlyMap<string, Predicate>
): ReadonlyArray<Predicate> =>
  names.map((name) => {
    const predicate = sometimes.get(name)
    if (predicate === undefined) throw new Error(`model ${model} must reach ${name}, which is not defined`)
    return predicate
  })
