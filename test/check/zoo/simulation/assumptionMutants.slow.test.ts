// Goal: each check of an assumption of the proofs can fail. Method: a mistake in the served code for each.
import { expect, it } from "vitest"
import { assumptionMistakes } from "./assumptionMutants.ts"
import { searchFor } from "./findMutants.ts"

it.each(Object.entries(assumptionMistakes))(
  "%s breaks its assumption",
  { timeout: 600_000 },
  (name, { properties }) => {
    expect(searchFor(name).failure).toMatchObject({ property: properties[0], isReproducible: true })
  }
)
