// Goal: the data directories of earlier releases open with every acknowledged write, also after a crash, and take more
// writes. Method: real processes, on the samples that recordSamples.ts has recorded, which must never be regenerated.
import * as Effect from "effect/Effect"
import { globSync, readFileSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { expect, test } from "vitest"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import { fileNameIn } from "../../../../src/shell/storage/Files.ts"
import { main } from "../../../support/Program.ts"
import { integerReply } from "./restoreSteps.ts"
import { SampleCluster, samplesDirectory } from "./SampleCluster.ts"

const root = join(import.meta.dirname, "../../../..")
const samples = globSync("*/*.tgz", { cwd: samplesDirectory }).toSorted()

/**
 * An upgrade opens the original directory, but an unpacked one is a copy, and a server refuses the copy of a crashed
 * directory. This function therefore records each identity file's new inode in that file, and changes nothing else.
 */
const unpack = (archive, directory) => {
  execFileSync("tar", ["xzf", archive, "-C", directory])
  for (const name of globSync("**/identity", { cwd: directory })) {
    const path = join(directory, name)
    const inode = Effect.runSync(fileNameIn(dirname(path))("identity"))
    writeFileSync(path, readFileSync(path, "utf8").replace(/"file":"[^"]*"/, `"file":"${inode}"`))
  }
}

/** The value of each written key, or `null` if it was deleted. */
const valuesAfter = (writes) => {
  const values = {}
  for (const { key, keys = [key], op, value = null } of writes.filter((write) => write.op !== "expire")) {
    for (const one of keys) values[one] = op === "append" ? (values[one] ?? "") + value : value
  }
  return values
}

const expectWrites = async (cluster, writes) => {
  const values = valuesAfter(writes)
  expect(await cluster.read(Object.keys(values))).toEqual(values)
  for (const { key } of writes.filter(({ op }) => op === "expire")) {
    expect(await integerReply(cluster.served, `TTL ${key}`), key).toBeGreaterThan(0)
  }
}

test.for(["0.2.0", "0.3.0", "0.4.0", "0.9.3", "0.10.0"])("release %s has a sample of each kind", (version) => {
  const kinds = ["file", "sqlite", "sharded", ...version === "0.2.0" ? [] : ["machine"]]
  const names = kinds.flatMap((kind) => [1, 3].map((servers) => join(version, `${kind}-${servers}.tgz`)))
  expect(samples).toEqual(expect.arrayContaining(names))
})

test.for(samples)("%s opens with every acknowledged write, and keeps new ones", async (name, { onTestFinished }) => {
  const archive = join(samplesDirectory, name)
  const { writes, ...setup } = JSON.parse(execFileSync("tar", ["xzOf", archive, "sample.json"]).toString())
  const cluster = await SampleCluster.make(setup, root, main())
  onTestFinished(() => cluster.remove())
  unpack(archive, cluster.directory)
  await cluster.start()
  await expectWrites(cluster, writes)

  const more = [
    ...writes.filter(({ op }) => op === "append"),
    ...writes.filter(({ op }) => op === "put").map(({ key }) => ({ op: "put", key: `new-${key}`, value: key })),
    ...setup.serves === "store" ? [{ op: "swap", keys: ["a", "b", "c", "d"], value: "new" }] : []
  ]
  for (const write of more) await cluster.write(write)
  await cluster.kill()
  await cluster.start()
  await expectWrites(cluster, [...writes, ...more])
})
