/** The fields of a line, and the names that Raft implementations commonly use instead. */

const otherNames = {
  node: /^(id|me|self|name|server|peer|(node|server|peer)(id|name))$/,
  term: /^(cur(rent)?term|epoch)$/,
  vote: /vot(e|ed|ing)(for|id|to)?$|^ballot$|^candidate(id)?$/,
  leader: /^(isleader|leads|leading|role|state|status)$/,
  last: /^last(log|entry|(log)?(index|idx|term))$/,
  commit: /commit/,
  applied: /appl(y|ied)/,
  restart: /restart|reboot|recover|crash/,
  saved: /saved|persisted|stable|synced|flushed|durable/,
  members: /^(peers|voters|nodes|servers|cluster|conf(ig(uration)?)?|membership)$/,
  from: /^(from|first|start)(index|idx)$/,
  entries: /^(log|ents)$/,
  snapshot: /^(snap|lastincluded)/
} as const

export type Field = keyof typeof otherNames

export const isField = (name: string): name is Field => Object.hasOwn(otherNames, name)

/** The one of these names that probably stands for the field. */
export const otherName = (field: Field, names: Iterable<string>): string | undefined =>
  [...names].find((name) => {
    const plain = name.toLowerCase().replaceAll(/[^a-z]/g, "")
    return !isField(name) && (plain === field || otherNames[field].test(plain))
  })
