// Goal: the shipped classes are those of the Java sources.
import { expect, test } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { classes } from "../../../../check/tools/tlc/classes.ts"
import { compileJava } from "./compileJava.ts"

const javac = spawnSync("javac", ["-version"], { encoding: "utf8" }).stdout ?? ""

test.skipIf(!javac.startsWith("javac 25"))("classes.ts is what `just java` writes (needs javac 25)", async () => {
  const compiled = await compileJava()
  expect(Object.keys(classes)).toEqual(Object.keys(compiled))
  expect(Object.keys(classes).filter((name) => classes[name] !== compiled[name])).toEqual([])
})
