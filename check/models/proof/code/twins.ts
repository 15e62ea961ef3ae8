/** What stands in for a trusted function, and the check that the function is still the one that was tested. */
import { ite, le, some } from "../logic/index.ts"
import { asNumber, equal, field, record } from "../symbolic/index.ts"
import type { Value } from "../symbolic/index.ts"
import { digestOf } from "./digest.ts"
import { toSet } from "./lists.ts"
import type { Definition } from "./Program.ts"
import { refuse } from "./syntax.ts"
import type { AnyNode } from "./syntax.ts"
import { trustedAs } from "./trusted.ts"
import type { TrustedFunction } from "./trusted.ts"
import { Callable, toTerm, toValue, Unsorted } from "./values.ts"
import type { Lazy, Reader } from "./values.ts"

/** Refuses a trusted function that has changed, or that calls a function that has. */
export const checkDigests = (references: ReadonlyMap<Definition, ReadonlyArray<Definition>>): void => {
  for (const definition of references.keys()) {
    const entry = trustedAs(definition.id)
    if (entry === undefined) continue
    const reached = new Set([definition])
    for (const caller of reached) for (const used of references.get(caller)!) if (!trustedAs(used.id)) reached.add(used)
    const parts = [...reached].map((part) => [part.value, references.get(part)!.map(({ id }) => id)])
    const digest = digestOf(parts)
    if (digest === entry.digest) continue
    refuse(definition.value, `${entry.name} is taken on trust, and it or a function that it calls has changed: `
      + `test it against its twin, then set its digest to ${digest} in check/models/proof/code/trusted.ts`)
  }
}

const callTwin = ({ name }: TrustedFunction, args: ReadonlyArray<Lazy>, site: AnyNode, reader: Reader): Value => {
  const datum = (n: number) => (args[n] ?? refuse(site, `an argument of ${name} is missing`))()
  const value = (n: number): Value => toValue(datum(n), site)
  const configuration = (): Value => toTerm(datum(0), "Value", site, "a configuration")
  switch (name) {
    case "configurationOf":
      return field(value(0), "configuration")
    case "configurationIn":
      return field(value(0), "value")
    case "namedBy":
      return record({ configuration, members: () => reader.tla.call("Members", configuration()) })
    case "sorted": {
      const ids = datum(0)
      return ids instanceof Unsorted ? ids.value : toSet(value(0), site)
    }
    case "same":
      return equal(toSet(value(0), site), toSet(value(1), site))
    case "placed":
      return configuration()
    case "Configuration":
      return reader.tla.call(name, value(0), toSet(value(1), site))
    case "replaceAfter": {
      // Before the log, the code builds wrong pages where the twin cuts at the start. So the proof must exclude that.
      const [log, k] = [value(0), asNumber(value(1))]
      const isInside = le(asNumber(field(log, "lastIncludedIndex")), k)
      const cut = k === reader.tla.call("lastIndex", log) ? k : ite(isInside, k, some("outside", "Int", [k]))
      return reader.tla.call(name, log, cut, value(2))
    }
    case "InitServer":
      if (datum(2) !== reader.settings()) refuse(site, "a server must keep its settings")
      return reader.tla.call(name, value(0), toTerm(datum(1), "Value", site, "a configuration"))
    default:
      return reader.tla.call(name, ...args.map((_, n) => value(n)))
  }
}

/** The twin of a trusted function; `undefined` for any other definition. */
export const twinOf = ({ id }: Definition, reader: Reader): Callable | undefined => {
  const entry = trustedAs(id)
  return entry && new Callable(Infinity, (args, _, site) => callTwin(entry, args, site, reader))
}
