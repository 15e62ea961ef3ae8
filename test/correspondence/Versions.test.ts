// Goal: the modules on version changes and their TypeScript name the same rules, actions and properties.
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import * as migrationsModel from "../../check/models/kv/Migrations.ts"
import * as rehearsalsModel from "../../check/models/kv/Rehearsals.ts"
import * as versionsModel from "../../check/models/kv/Versions.ts"
import * as migrations from "../../src/replica/machine/Migrations.ts"
import * as rehearsals from "../../src/replica/machine/Rehearsals.ts"
import * as versions from "../../src/replica/machine/Versions.ts"
import { operators } from "./Correspondence.ts"

const namesOf = (definitions: ReadonlyArray<{ readonly name: string }>): ReadonlyArray<string> =>
  definitions.map(({ name }) => name)

test.each([
  ["Rehearsals", rehearsals, rehearsalsModel.actions, rehearsalsModel],
  ["Versions", versions, [...versionsModel.serverActions, ...versionsModel.versionActions], versionsModel],
  ["Migrations", migrations, [...migrationsModel.versionActions, ...migrationsModel.serverActions], migrationsModel]
])(
  "the rules of %s are served, and its model has all actions and properties",
  (name, served, actions, { properties }) => {
    const text = readFileSync(new URL(`../../spec/${name}.tla`, import.meta.url), "utf8")
    const parts = text.split(/\(\* (?:The rules\.|The group\.|What must hold\.)/).slice(1)
    const [rules, model, claims] = parts.map((part) => namesOf(operators(part)))
    expect(rules!.toSorted()).toEqual(Object.keys(served).sort())
    expect(model!.filter((name) => name.endsWith("Action"))).toEqual(namesOf(actions))
    expect(claims).toEqual(namesOf(properties))
  }
)
