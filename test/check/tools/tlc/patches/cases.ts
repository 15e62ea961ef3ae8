// Runs tables of small modules whose truth is known.
import { expect, test } from "vitest"
import { tlc } from "../../../../../entries/protocol.ts"
import { currentJar, pinnedJar } from "../../protocol/spec/jars.ts"
import { moduleWriter } from "../../protocol/spec/modules.ts"

export const safe = "INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\nINVARIANT Inv\n"
export const live = "SPECIFICATION Spec\nPROPERTY Prop\n"

/** $CURRENT_TLA2TOOLS_JAR adds the second jar. */
export const jars = [["pinned", pinnedJar], ...currentJar ? [["current", async () => currentJar]] : []]

/** A case has a title, a module's body, a configuration, and the verdict or a pattern for the refusal. */
export const testCases = (cases, { jarOf = pinnedJar, modules = {}, ...options } = {}) => {
  const { write } = moduleWriter()
  for (const [name, body] of Object.entries(modules)) write(name, `\n${body}`)
  test.for(cases)("%s", async ([, body, config, expected]) => {
    const finding = tlc(write("M", `\n${body}`, config), { brief: true, jar: await jarOf(), ...options })
    if (expected instanceof RegExp) await expect(finding).rejects.toThrow(expected)
    else expect(await finding).toMatchObject({ verdict: expected })
  })
}
