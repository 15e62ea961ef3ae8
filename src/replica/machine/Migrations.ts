/**
 * Which version of a machine applies an entry, and when a program still needs `previous`. The TLA+ counterpart is
 * spec/Migrations.tla.
 */

/** The versions that a program has, oldest first: its machine's, and those that it reaches through `previous`. */
export type Code = ReadonlyArray<number>

/**
 * The version that applies entries while the group is at version `group`; 0 if the program has none. A machine without
 * `previous` stands in for all earlier versions.
 */
export const ApplierOf = (code: Code, group: number): number =>
  code.includes(group) ? group : group < code[0]! ? code[0]! : 0

/** The versions that have a `previous`. */
export const Migrating = (code: Code): ReadonlyArray<number> => code.slice(1)

/** The versions whose `migrate` runs, in this order, at the entry that moves the group from one version to another. */
export const MigrationsBetween = (code: Code, from: number, to: number): ReadonlyArray<number> =>
  Migrating(code).filter((v) => from < v && v <= to)

/** Whether data of version `stored` needs one of the migrations to `migrating`, and the program has deleted that one. */
export const NeedsPrevious = (code: Code, migrating: ReadonlyArray<number>, stored: number): boolean =>
  migrating.some((v) => stored < v && v <= code[0]!)

/**
 * Whether the program refuses data of version `stored`. `oldestVersion` never excludes a version that it has. It is 0
 * if it is absent, and then admits no other.
 */
export const IsTooOld = (code: Code, oldestVersion: number, stored: number): boolean =>
  (oldestVersion === 0 || stored < oldestVersion) && stored < code[0]!

/** Whether `version` can do without `previous`. `stored` has the group's version in each member's latest snapshot. */
export const MayDeletePrevious = (version: number, stored: ReadonlyArray<number>): boolean =>
  stored.every((v) => v >= version)
