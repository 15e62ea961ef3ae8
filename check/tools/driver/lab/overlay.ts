/** The files that `go test -overlay` sees in place of a lab's own. Every edit keeps the line numbers. */
import { basename, join } from "node:path"
import { codeOf, goFiles, sourcesIn } from "./Lab.ts"
import type { Lab, Sources } from "./Lab.ts"

export const stateFile = "lockstep_test.go"

const kit = join(import.meta.dirname, "../../../../examples/adapters/go")

const edited = (sources: Sources, edit: (text: string) => string): Sources =>
  new Map([...sources].map(([file, text]) => [file, edit(text)]))

const parameters = "(method string, args, reply interface{}) bool"

const redirectCalls = (text: string): string =>
  text.replace(/^type ClientEnd struct\s*\{/m, `$& Lockstep func${parameters};`).replace(
    /^(func \(\w+ \*ClientEnd\) )Call\(/m,
    `func (end *ClientEnd) Call${parameters} { return end.Lockstep(method, args, reply) }; $1replacedCall(`
  )

/** Since 2026, an annotation is a call to the tester's process, which does not exist here. */
const skipAnnotations = (text: string): string =>
  text.replaceAll(/^func (?:Annotate|PostAnnotator)\w*\([^()]*\) \{/gm, "$& return;")
    .replaceAll(/^func GetAnnotat\w+Timestamp\(\) int64 \{/gm, "$& return 0;")

/** The slow service needs to see every mutex that a sender on applyCh may hold. */
export const hasSlowService = ({ code }: Lab): boolean => {
  const packages = [...code.matchAll(/(\w+)\.(?:RW)?Mutex\b(?!\.)/g)].map(([, name]) => name)
  return packages.length > 0 && packages.every((name) => name === "sync")
}

const observeMutexes = (text: string, prefix: string): string => {
  const code = codeOf(text)
  const changed = text.replaceAll(
    /\bsync(?=\.(?:RW)?Mutex\b)/g,
    (name, at: number) => code[at] === " " ? name : "lockstep"
  )
  if (changed === text) return text
  return `${changed.replace(/^package \w+/m, `$&; import "${prefix}lockstep"`)}\nvar _ sync.Locker\n`
}

/** `undefined` hides a file: the lab's tests, and a copied adapter of an earlier release. */
export const overlayOf = (lab: Lab, state: string): ReadonlyMap<string, string | undefined> => {
  const target = join(lab.directory, "../lockstep")
  const hidden = [...goFiles(target), ...goFiles(lab.directory).filter((file) => !lab.sources.has(file))]
  return new Map<string, string | undefined>([
    ...hidden.map((file) => [file, undefined] as const),
    // The constraint allows a recent language version, whatever the lab's go.mod says.
    ...[...sourcesIn(kit)].map(([file, text]) =>
      [join(target, basename(file)), `//go:build go1.25\n\n${text}`] as const
    ),
    ...edited(lab.labrpc, redirectCalls),
    ...edited(sourcesIn(join(lab.directory, "../tester1")), skipAnnotations),
    ...hasSlowService(lab) ? edited(lab.sources, (text) => observeMutexes(text, lab.prefix)) : [],
    [join(lab.directory, stateFile), state]
  ])
}
