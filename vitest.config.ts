import { availableParallelism } from "node:os"
import { matchesGlob, relative } from "node:path"
import { defaultExclude, defineConfig } from "vitest/config"
import { BaseSequencer } from "vitest/node"
import type { TestSpecification } from "vitest/node"

/** Their tests wait for processes most of the time. */
const waits = /\/test\/(package|check\/runs\/nemesis|cli|docs|src\/shell\/operating|bench)\//

/** `just test` leaves these tests out, and `just test --all` runs them. */
const slow = [
  // They start many processes or a browser, or install packages.
  "test/{bench/cluster,cli,docs,package}/**",
  "test/check/{suite,zoo,playground/browser}/**",
  "test/check/runs/{nemesis,conformance/campaign}/**",
  "test/check/runs/driver/etcd.test.ts",
  "test/check/runs/labs/{labs,Progress}.test.ts",
  "test/examples/adapters/**",
  "test/check/tools/pages/page.test.ts",
  "test/check/tools/driver/adapter/spawnAdapter.test.ts",
  "test/check/models/proof/checkProof.test.ts",
  "test/examples/adapters/python.test.ts",
  "test/src/shell/{operating,resp/clients}/**",
  // They run TLC.
  "test/check/tools/protocol/check/**",
  "test/check/tools/protocol/spec/{tla,jvm,pluscal,hazards}.test.ts",
  "test/check/tools/protocol/{equal/tlc,equal/Counterparts,finding/options,skeleton/skeleton}.test.ts",
  "test/check/tools/protocol/cover/modules.test.ts",
  "examples/protocols/**",
  "test/check/models/{models,Resident,compare/Bounds,compare/compareEdges,scenario/FromBehaviour}.test.ts",
  "test/check/runs/{coverage/Coverage,trace/validate,trace/replicas}.test.ts",
  "test/check/tools/tlc/{Mend,cache,currentTlc}.test.ts",
  "test/check/tools/{tlc/Tlc,tlc/Memo,tlc/distributed/distributed,conformance/Observed}.test.ts",
  // They are long random campaigns.
  "test/check/models/proof/symbolic/**",
  "test/check/models/proof/{coverage,code/reference,concrete/checkTwins,obligations/served}.test.ts",
  "test/check/models/proof/soundness.test.ts",
  "test/check/models/proof/code/kv.test.ts",
  "test/check/models/proof/code/meaning.test.ts",
  "test/check/models/proof/obligations/{folds,reads}.test.ts",
  "test/check/models/proof/{vacuity.test.ts,counterexample/**}",
  "test/check/models/proof/{prove,obligations/obligations}.test.ts",
  "test/check/runs/**/{Fuzz,LossyMigration,MembershipCost}.test.ts",
  "test/check/models/proof/concrete/link.test.ts",
  "test/check/runs/histories/linearizability/campaign.test.ts"
]

/** They load sources anew or replace them, which only Vite's module runner can do. */
const reloading = [
  "test/check/models/proof/{logic/terms,symbolic/faithful}.test.ts",
  "test/check/models/scenario/Scenario.test.ts"
]

const kindOf = ({ moduleId }: TestSpecification): string => {
  if (waits.test(moduleId)) return "waiting"
  return slow.some((glob) => matchesGlob(relative(import.meta.dirname, moduleId), glob)) ? "slow" : "quick"
}

/**
 * Spreads each kind of file evenly over the run, so that some files compute while others wait. Each kind keeps Vitest's
 * order: the longest file first or, before the first run, the largest.
 */
class Mixed extends BaseSequencer {
  override async sort(files: Array<TestSpecification>): Promise<Array<TestSpecification>> {
    // A process serves one project, so the projects do not alternate.
    const projects = Map.groupBy(await super.sort(files), ({ project }) => project.name)
    return [...projects.values()].flatMap((sorted) =>
      [...Map.groupBy(sorted, kindOf).values()]
        .flatMap((kind) => kind.map((file, n) => ({ file, place: n / kind.length })))
        .sort((a, b) => a.place - b.place)
        .map(({ file }) => file)
    )
  }
}

/** Node imports these itself: Vite makes each use of an import a call, which slows searches and simulations. */
const sources = new RegExp(`^${RegExp.escape(import.meta.dirname)}/(src|check|cli|bench)/(?!.*\\.test\\.ts$)`)

export default defineConfig(({ mode }) => ({
  // The examples import the library by the name that it has in the package.
  resolve: {
    alias: [
      { find: /^lockstep\/protocol$/, replacement: `${import.meta.dirname}/check/tools/protocol/index.ts` },
      { find: /^lockstep\/replica$/, replacement: `${import.meta.dirname}/check/runs/machine/index.ts` }
    ]
  },
  test: {
    exclude: [...defaultExclude, ".cache/**", "dist/**", ...(mode === "quick" ? slow : [])],
    setupFiles: ["test/support/titles.ts"],
    sequence: { sequencer: Mixed },
    // A shared server would give one project the modules that it has prepared for the other.
    sharedViteServer: false,
    projects: [
      { extends: true, test: { name: "node", exclude: reloading, server: { deps: { external: [sources] } } } },
      { extends: true, test: { name: "vite", include: reloading } }
    ],
    // One more than processors: many tests wait for others' disks, elections and answers.
    maxWorkers: availableParallelism() + 1,
    // A process runs many files, and imports Effect once. So a file leaves the process as it found it.
    isolate: false,
    // For what hangs: a test's own work may take as long as a busy machine makes it. Milliseconds.
    testTimeout: 1_800_000,
    // One installs the package four times.
    hookTimeout: 1_800_000
  }
}))
