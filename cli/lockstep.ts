/** All commands, with their help. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as CliOutput from "effect/cli/CliOutput"
import * as Command from "effect/cli/Command"
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import packageJson from "../package.json" with { type: "json" }
import { exitCodeOf } from "./common/exitCodeOf.ts"
import { withPlainBooleans } from "./common/fullFlags.ts"
import { progress } from "./common/progress.ts"
import { protectServerProcess } from "./common/serverProcess.ts"
import { handleSignals } from "./common/signals.ts"
import { forStudents, learningHeading } from "./helpForStudents.ts"
import { helpNotes } from "./helpNotes.ts"

/** Shells complete all commands, and the wizard asks for one. */
const needsAll = process.argv.some((argument) => /^--(completions|wizard)/.test(argument))

/** A command, loaded only if the arguments may mean it; of the others help says what they do. */
const command = async <Name extends string, Input, Context, E, R>(
  name: Name,
  does: string,
  load: () => Promise<Command.Command<Name, Input, Context, E, R>>
) =>
  needsAll || process.argv.includes(name)
    ? (await load()).pipe(Command.withDescription(does))
    : Command.make(name).pipe(Command.withDescription(does))

/** Commands under one heading of the help. */
const group = async <Commands extends ReadonlyArray<Promise<Command.Command.Any>>>(heading: string, ...commands: Commands) => ({
  group: heading,
  commands: await Promise.all(commands)
})

const subcommands = await Promise.all([
  group(
    "ALL CHECKS",
    command("check", "Run the model checker, the proof and random executions", async () =>
      (await import("./commands/check.ts")).check)
  ),
  group(
    learningHeading,
    command("playground", "Run Raft in a browser: step through it, inject faults, model-check it", async () =>
      (await import("./commands/playground.ts")).playground)
  ),
  group(
    "MODELS",
    command("models", "List the models with their bounds and state counts", async () =>
      (await import("./commands/models.ts")).models),
    command("explore", "Model-check the TypeScript code: visit every reachable state of a model", async () =>
      (await import("./commands/explore.ts")).explore),
    command("tlc", "Model-check the TLA+ specification with TLC", async () => (await import("./commands/tlc.ts")).tlc),
    command("equal", "Check that the code and the specification have equal state graphs", async () =>
      (await import("./commands/equal.ts")).equal),
    command("prove", "Prove Raft's safety, shard migration and atomic commit without bounds, with Z3", async () =>
      (await import("./commands/prove.ts")).prove)
  ),
  group(
    "YOUR OWN PROTOCOL (explore, tlc and equal also take your files)",
    command("twin", "Write the skeleton of a TLA+ module's executable model in TypeScript, with its types", async () =>
      (await import("./commands/twin.ts")).twin),
    command("cover", "Model-based testing: run your code along every edge of a TLA+ module's state graph", async () =>
      (await import("./commands/cover.ts")).cover),
    command("follow", "Trace validation: check a log with partial states against a TLA+ module", async () =>
      (await import("./commands/follow.ts")).follow)
  ),
  group(
    "EXECUTIONS",
    command("fuzz", "Run seeded random executions and check every property after every event", async () =>
      (await import("./commands/fuzz.ts")).fuzz),
    command("scenario", "Run scenario files and compare their output with the expected output", async () =>
      (await import("./commands/scenario.ts")).scenario),
    command("labs", "Run test scenarios from the MIT labs, the papers and etcd in virtual time", async () =>
      (await import("./commands/labs.ts")).labs),
    command("zoo", "Inject known bugs and report which checks detect them (mutation testing)", async () =>
      (await import("./commands/zoo.ts")).zoo)
  ),
  group(
    "TRACES AND HISTORIES",
    command("validate", "Validate traces against the TLA+ specification with TLC", async () =>
      (await import("./commands/validate.ts")).validate),
    command("conform", "Trace validation: check the state logs of any Raft implementation against the protocol", async () =>
      (await import("./commands/conform.ts")).conform),
    command("drive", "Test any Raft implementation deterministically: control its network, clocks and crashes", async () =>
      (await import("./commands/drive.ts")).drive),
    command("verify", "Check histories for linearizability or isolation, and explain violations", async () =>
      (await import("./commands/verify.ts")).verify),
    command("record", "Run transactions on PostgreSQL and report the isolation level that holds", async () =>
      (await import("./commands/record.ts")).record)
  ),
  group(
    "CLUSTER",
    command("init", "Create a cluster on this machine, or prepare a data directory", async () => (await import("./commands/init.ts")).init),
    command("serve", "Run one server of a cluster", async () => (await import("./commands/serve.ts")).serve),
    command("get", "Read a key; exit code 1 if it is absent", async () => (await import("./commands/get.ts")).get),
    command("put", "Set a key to a value", async () => (await import("./commands/put.ts")).put),
    command("append", "Append to a key's value", async () => (await import("./commands/append.ts")).append),
    command("cas", "Compare and set a key; exit code 1 if the comparison fails", async () =>
      (await import("./commands/cas.ts")).cas),
    command("delete", "Delete a key; exit code 1 if it was absent", async () => (await import("./commands/delete.ts")).remove),
    command("watch", "Print the keys under a prefix, and then their changes", async () =>
      (await import("./commands/watch.ts")).watch),
    command("lock", "Run a command while holding a distributed lock", async () =>
      (await import("./commands/lock.ts")).lock),
    command("admin", "Administer a cluster: status, membership, leadership, shards and backups", async () =>
      (await import("./commands/admin.ts")).admin),
    command("restore", "Create the data directories of a new cluster from a backup", async () =>
      (await import("./commands/restore.ts")).restore),
    command("nemesis", "Inject faults into a cluster of real processes (Jepsen-style)", async () =>
      (await import("./commands/nemesis.ts")).nemesis)
  )
])

const lockstep = Command.make("lockstep").pipe(
  Command.withDescription("Raft and a replicated key-value store, in lockstep with their TLA+ specification"),
  Command.withSubcommands(subcommands)
)

/** The message on one line. It may quote a misplaced argument, so passwords are masked. */
const usageError = (message: string): string =>
  process.argv
    .flatMap((word) => /\w+:\/\/.*@.*|password=.*/is.exec(word) ?? [])
    .flatMap((secret) => [JSON.stringify(secret).slice(1, -1), secret])
    .reduce((text, secret) => text.replaceAll(secret, "***"), message)
    .replace(/\s+/g, " ")

/** The build goes to stderr, because scripts parse stdout. */
const showBuild = Effect.flatMap(Effect.promise(() => import("../src/wire/build.ts")), ({ build }) => Console.error(`build ${build}`))

const showNotes = (commandPath: ReadonlyArray<string>): Effect.Effect<void> => {
  const notes = helpNotes[commandPath.slice(1).join(" ")]
  return notes === undefined ? Effect.void : Console.log(`\nNOTES${notes.replaceAll(/\n(?=.)/g, "\n  ")}`)
}

const hasJsonFlag = process.argv
  .slice(0, process.argv.includes("--") ? process.argv.indexOf("--") : undefined)
  .some((word) => /^--json(=(true|yes|y|on|1))?$/.test(word))

/** Bad usage is one line on stderr, like any other bad input. `verify --json` also prints its document. */
const showBadUsage = (command: string, errors: ReadonlyArray<{ readonly message: string }>): Effect.Effect<void> =>
  Effect.gen(function*() {
    const message = `${command}: ${errors.map((e) => usageError(e.message)).join("; ")} (see ${command} --help)`
    yield* Console.error(message)
    if (command !== "lockstep verify" || !hasJsonFlag) return
    const { refusalAsJson } = yield* Effect.promise(() => import("./common/verifying.ts"))
    yield* Console.log(refusalAsJson(message))
  })

const presenter = CliOutput.layerPresenter({
  present: (event) =>
    event._tag === "InvalidInvocation"
      ? showBadUsage(event.commandPath.join(" "), event.errors)
      : Effect.andThen(
        CliOutput.defaultPresenter.present(
          event._tag === "Help" ? { ...event, helpDoc: forStudents(event.commandPath, withPlainBooleans(event.helpDoc)) } : event
        ),
        event._tag === "Version" ? showBuild : event._tag === "Help" ? showNotes(event.commandPath) : Effect.void
      )
})

// `serve` and `lock` shut down gracefully, with deadlines of their own.
const commandName = process.argv.slice(2).find((word, n, words) => !word.startsWith("-") && words[n - 1] !== "--log-level")
if (commandName !== undefined && commandName !== "serve" && commandName !== "lock") await handleSignals()
// A global flag before the command hides it from main.ts.
if (commandName === "serve" && process.argv[2] !== "serve") protectServerProcess()

const exit = await Effect.runPromiseExit(
  Command.run(lockstep, { version: packageJson.version }).pipe(Effect.provide(presenter), Effect.provide(NodeServices.layer))
)
progress("")
process.exitCode = exitCodeOf(exit)
