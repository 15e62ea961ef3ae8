// Goal: the data directories of earlier releases open with every acknowledged write, also after a crash, and take more
// writes. Their locks keep their guarantees, and their logs replay to equal replies.
// Method: real processes, on the samples that recordSamples.ts has recorded, which must never be regenerated.
import { globSync, rmSync } from "node:fs"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import { main } from "../../../support/Program.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { replay } from "./releaseReplies.ts"
import { integerReply } from "./restoreSteps.ts"
import { leaseMs, SampleCluster, samplesDirectory } from "./SampleCluster.ts"
import { redisAt } from "./sharded.ts"
import { unpack } from "./unpack.ts"

const root = join(import.meta.dirname, "../../../..")
const samples = globSync("*/*.tgz", { cwd: samplesDirectory }).toSorted()

const sampleIn = (name) =>
  JSON.parse(execFileSync("tar", ["xzOf", join(samplesDirectory, name), "sample.json"]).toString())

const withLocks = samples.filter((name) => sampleIn(name).locks !== undefined)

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

/** Checks each stored lock, and releases those that are held. */
const expectLocks = async ({ served }, locks) => {
  const redis = await redisAt(served, "s1")
  const ask = async (command) => (await redis(command.split(" "))).trim()
  const greatest = Math.max(...locks.map(({ token }) => token))
  for (const { isHeld, name, token } of locks) {
    const renew = `SET ${name} ${token} IFEQ ${token} PX ${2 * leaseMs}`
    const release = `DELEX ${name} IFEQ ${token}`
    if (isHeld) {
      expect(await ask(`LOCKSTEP.LOCK ${name} 1000`), name).toBe("$-1")
      const ttl = await integerReply(served, `PTTL ${name}`)
      expect(ttl, name).toSatisfy((ms) => ms > leaseMs / 2 && ms <= leaseMs)
      expect(await ask(renew), name).toBe("+OK")
      expect(await integerReply(served, `PTTL ${name}`), name).toBeGreaterThan(leaseMs)
      expect(await ask(release), name).toBe(":1")
    }
    await ask(`DEL ${name}:token`)
    expect(await integerReply(served, `LOCKSTEP.LOCK ${name} ${leaseMs}`), name).toBeGreaterThan(greatest)
    expect([await ask(renew), await ask(release)], name).toEqual(["$-1", ":0"])
  }
}

/** The sample's directories, with servers that have not started. */
const unpackedCluster = async (name) => {
  const cluster = await SampleCluster.make(sampleIn(name), root, main())
  onTestFinished(() => cluster.remove())
  unpack(join(samplesDirectory, name), cluster.directory)
  return cluster
}

test.for(["0.2.0", "0.3.0", "0.4.0", "0.9.3", "0.10.0", "0.11.0"])(
  "release %s has a sample of each kind",
  (version) => {
    const kinds = ["file", "sqlite", "sharded", ...version === "0.2.0" ? [] : ["machine"]]
    const names = kinds.flatMap((kind) => [1, 3].map((servers) => join(version, `${kind}-${servers}.tgz`)))
    expect(samples).toEqual(expect.arrayContaining(names))
    if (version === "0.11.0") expect(withLocks).toEqual(expect.arrayContaining(names.slice(0, 6)))
  }
)

test.for(withLocks)("the logs of %s replay to the release's replies and states", async (name) => {
  const [{ fields, replays }, directory] = [sampleIn(name), temporaryDirectory()]
  unpack(join(samplesDirectory, name), directory)
  expect(await replay(root, join(directory, "s1"), fields.shards)).toEqual(replays)
})

test.for(withLocks.filter((name) => name.endsWith("-1.tgz")))(
  "the backup in %s has its writes and locks",
  async (name) => {
    const [{ locks, writes }, cluster] = [sampleIn(name), await unpackedCluster(name)]
    rmSync(cluster.served.folderOf("s1"), { recursive: true })
    const args = [main(), "restore", "backup", "--cluster", "s1.json", "--data", "s1", "--id", "s1"]
    execFileSync(process.execPath, args, { cwd: cluster.directory })
    await cluster.start()
    await expectWrites(cluster, writes)
    await expectLocks(cluster, locks)
  }
)

test.for(samples)("%s opens with every acknowledged write and lock, and keeps new writes", async (name) => {
  const [{ locks = [], writes, ...setup }, cluster] = [sampleIn(name), await unpackedCluster(name)]
  await cluster.start()
  await expectWrites(cluster, writes)
  if (locks.length > 0) await expectLocks(cluster, locks)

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
