/** The models of spec/Versions.tla and spec/Migrations.tla: the version change of a user's state machine. */
import { canonical } from "../../tools/explorer/Intern.ts"
import * as Migrations from "../kv/Migrations.ts"
import * as Versions from "../kv/Versions.ts"
import { toTla } from "../table/Encode.ts"
import type { MigrationsSpec, VersionsSpec } from "../table/Table.ts"
import { budget } from "./Bound.ts"
import { fieldsOf, tlcModule } from "./Family.ts"
import type { Definition, Family, Move } from "./Family.ts"

interface Action<W, By> extends Pick<Move<W>, "name" | "spends"> {
  readonly next: (w: W, by: By, versions: ReadonlyArray<number>) => ReadonlyArray<W>
}

interface Steps<W> extends Pick<Definition<W>, "properties" | "sometimes"> {
  readonly serverActions: ReadonlyArray<Action<W, string>>
  readonly versionActions: ReadonlyArray<Action<W, number>>
}

const setOf = (ids: ReadonlyArray<string>): string => `{${ids.map(toTla).join(", ")}}`

const definitionOf = <W extends { readonly runs: object }>(
  spec: VersionsSpec | MigrationsSpec,
  module: string,
  { properties, serverActions, sometimes, versionActions }: Steps<W>,
  init: W,
  defined: Readonly<Record<string, string>> = {}
): Definition<W> => {
  const servers = Object.keys(init.runs)
  const all = Array.from({ length: spec.newest }, (_, n) => n + 1)
  const movesOf = <By extends string | number>(actions: ReadonlyArray<Action<W, By>>, by: By) =>
    actions.map((action): Move<W> => ({ ...action, by, next: (w) => action.next(w, by, all) }))
  return {
    actor: "group",
    init,
    left: spec.left,
    moves: [...servers.flatMap((s) => movesOf(serverActions, s)), ...all.flatMap((n) => movesOf(versionActions, n))],
    properties,
    sometimes,
    module: (outline) =>
      tlcModule(spec, outline, {
        extends: `${module}, TLC`,
        constants: { Newest: spec.newest },
        defined: { Servers: setOf(servers), ...defined, Budgets: toTla(spec.left) }
      }),
    decode: (variables) => fieldsOf(variables, Object.keys(init)),
    lines: (world) => Object.keys(init).map((name) => `${name} ${canonical(world[name as keyof W])}`)
  }
}

export const versions: Family<VersionsSpec, Versions.VersionsWorld> = {
  bounds: { restarts: budget("installs", "restarts with another version") },
  define: (spec) => {
    const init = Versions.InitWorld([...spec.founders, ...spec.joining], spec.founders)
    return definitionOf(spec, "Versions", Versions, init, { Founders: setOf(spec.founders) })
  }
}

export const migrations: Family<MigrationsSpec, Migrations.MigrationsWorld> = {
  bounds: { restarts: budget("restarts", "restarts with another version") },
  define: (spec) => definitionOf(spec, "Migrations", Migrations, Migrations.InitWorld(spec.founders))
}
