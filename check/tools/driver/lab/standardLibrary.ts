/**
 * Edits Go's standard library in the overlay, so that a run's seed decides whatever a lab may seed a generator with.
 * Generators and `Seed` stay as they are, so equal seeds still give equal timeouts. Every edit keeps the line numbers.
 */
import { existsSync } from "node:fs"
import { dirname, join } from "node:path"
import { readGo } from "./Lab.ts"
import type { Sources } from "./Lab.ts"

/** examples/adapters/go/serve.go sets it for the process of each run. The measurement has the empty seed. */
const seedVariable = "LOCKSTEP_RUN_SEED"

interface Edit {
  readonly file: string
  readonly imports: string
  readonly from: RegExp
  readonly to: string
  readonly appended?: string
}

const seeded = `
var lockstepSeed = func() (seed uint64) {
	text, _ := lockstepSyscall.Getenv("${seedVariable}")
	for _, digit := range text {
		seed = 31*seed + uint64(digit)
	}
	return lockstepMix(seed)
}()

var lockstepDraws, lockstepReadings lockstepAtomic.Uint64

// SplitMix64.
func lockstepMix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

func LockstepRandom() uint64 { return lockstepMix(lockstepSeed + lockstepDraws.Add(1)*0x9e3779b97f4a7c15) }

// No real process has such an id, so a signal to it reaches nobody.
func LockstepPid() int { return 1<<23 + int(lockstepSeed>>44) }

// Only a bubble's clock has no monotonic reading, and it starts in 2000. Packages are initialized outside the bubbles.
// There the clock starts up to 1,001 s earlier, and each reading takes about a microsecond.
func lockstepClock(sec int64, nsec int32, mono int64) (int64, int32, int64) {
	if mono == 0 {
		return sec, nsec, mono
	}
	now := 946684799e9 - lockstepSeed%1e12 + lockstepReadings.Add(1)*1009
	return int64(now / 1e9), int32(now % 1e9), 0
}
`

const reader = `
type lockstepReader struct{}

func (lockstepReader) Read(bytes []byte) (int, error) {
	for n := range bytes {
		bytes[n] = byte(lockstepTime.LockstepRandom())
	}
	return len(bytes), nil
}

func init() { Reader = lockstepReader{} }
`

const imports = 'lockstepTime "time"'

const edits: ReadonlyArray<Edit> = [
  {
    file: "time/time.go",
    imports: 'lockstepSyscall "syscall"; lockstepAtomic "sync/atomic"',
    from: /(?<=^func Now\(\) Time \{\s+sec, nsec, mono := )runtimeNow\(\)/m,
    to: "lockstepClock($&)",
    appended: seeded
  },
  ...["math/rand/rand.go", "math/rand/v2/rand.go"].map((file) => (
    { file, imports, from: /(?<!func )\bruntime_rand\(\)/g, to: "lockstepTime.LockstepRandom()" }
  )),
  { file: "crypto/rand/rand.go", imports, from: /^var Reader io\.Reader\b/m, to: "$&", appended: reader },
  { file: "os/exec.go", imports, from: /^func Getpid\(\) int \{/m, to: "$& return lockstepTime.LockstepPid();" }
]

/** If one edit does not fit a version of Go, its library stays as it is. */
export interface Library {
  readonly files: Sources
  /** The file or package that an edit does not fit. */
  readonly misfit?: string
}

/** The edited files of a GOROOT. */
export const seededLibrary = (root: string): Library => {
  const files = new Map<string, string>()
  for (const { appended = "", file, from, imports, to } of edits) {
    const path = join(root, "src", file)
    const text = existsSync(path) ? readGo(path) : ""
    if (text.search(from) < 0) return { files: new Map(), misfit: file }
    files.set(path, text.replace(from, to).replace(/^package \w+/m, `$&; import (${imports})`) + appended)
  }
  return { files }
}

/** The edited package that has failed to compile. Go prints `# PACKAGE` above the errors of each package. */
export const brokenPackageIn = (output: string): string | undefined =>
  edits.map(({ file }) => dirname(file)).find((name) => output.split("\n").includes(`# ${name}`))
