/** All commands, with their help. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as CliOutput from "effect/cli/CliOutput"
import * as Command from "effect/cli/Command"
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import packageJson from "../package.json" with { type: "json" }
import { exitCodeOf } from "./common/exitCodeOf.ts"
import { progress } from "./common/progress.ts"
import { handleSignals } from "./common/signals.ts"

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

/** In the order of docs/reference/commands.md. */
const subcommands = await Promise.all([
  group(
    "EVERYTHING AT ONCE",
    command("check", "Run every kind of check, and end with a summary table", async () => (await import("./commands/check.ts")).check)
  ),
  group(
    "LEARNING RAFT",
    command("playground", "See Raft in a browser: steer it, break it, and model-check it", async () => (await import("./commands/playground.ts")).playground)
  ),
  group(
    "MODELS",
    command("models", "List the models: their bounds, and what their state graphs have", async () => (await import("./commands/models.ts")).models),
    command("explore", "Visit every state that the TypeScript rules reach in a model", async () => (await import("./commands/explore.ts")).explore),
    command("tlc", "Visit every state that the specification reaches in a model, with TLC", async () => (await import("./commands/tlc.ts")).tlc),
    command("equal", "Compare both state graphs of a model", async () => (await import("./commands/equal.ts")).equal)
  ),
  group(
    "EXECUTIONS",
    command("fuzz", "Run random executions, and check every property after every event", async () => (await import("./commands/fuzz.ts")).fuzz),
    command("scenario", "Run stories in plain text, and compare their output", async () => (await import("./commands/scenario.ts")).scenario),
    command("labs", "Run scenarios of the MIT labs, the papers and etcd, on virtual time", async () => (await import("./commands/labs.ts")).labs),
    command("zoo", "Plant known bugs, and tell which checks notice them", async () => (await import("./commands/zoo.ts")).zoo)
  ),
  group(
    "TRACES AND HISTORIES",
    command("validate", "Compare traces with the specification, step by step, by TLC", async () => (await import("./commands/validate.ts")).validate),
    command("conform", "Tell whether what servers of any Raft have logged can be a Raft's", async () => (await import("./commands/conform.ts")).conform),
    command("verify", "Decide whether histories are linearizable, and explain what isn't", async () => (await import("./commands/verify.ts")).verify)
  ),
  group(
    "A CLUSTER",
    command("init", "Write a cluster file for servers on this machine", async () => (await import("./commands/init.ts")).init),
    command("serve", "Run one server of a cluster", async () => (await import("./commands/serve.ts")).serve),
    command("get", "Read a key; exit code 1 if it is absent", async () => (await import("./commands/get.ts")).get),
    command("put", "Give a key a value", async () => (await import("./commands/put.ts")).put),
    command("append", "Append to a key's value", async () => (await import("./commands/append.ts")).append),
    command("cas", "Give a key a value if it has the expected one; exit code 1 if it hasn't", async () => (await import("./commands/cas.ts")).cas),
    command("delete", "Delete a key; exit code 1 if it was absent", async () => (await import("./commands/delete.ts")).remove),
    command("lock", "Run a command while it has a lock", async () => (await import("./commands/lock.ts")).lock),
    command("admin", "Look after a cluster: its state, servers, leader, shards and backups", async () => (await import("./commands/admin.ts")).admin),
    command("restore", "Make the folders of a new cluster from a backup", async () => (await import("./commands/restore.ts")).restore),
    command("nemesis", "Torment a cluster of real processes, and check what it did", async () => (await import("./commands/nemesis.ts")).nemesis)
  )
])

const lockstep = Command.make("lockstep").pipe(
  Command.withDescription("Raft and a replicated key-value store, in lockstep with their TLA+ specification"),
  Command.withSubcommands(subcommands)
)

/** Bad usage is one line on stderr, like any other bad input. */
const presenter = CliOutput.layerPresenter({
  present: (event) =>
    event._tag === "InvalidInvocation"
      ? Console.error(
        `${event.commandPath.join(" ")}: ${event.errors.map((e) => e.message.replace(/\s+/g, " ")).join("; ")} (see ${event.commandPath.join(" ")} --help)`
      )
      : CliOutput.defaultPresenter.present(event)
})

// `serve` and `lock` shut down gracefully, with deadlines of their own.
const commandName = process.argv.slice(2).find((word, n, words) => !word.startsWith("-") && words[n - 1] !== "--log-level")
if (commandName !== undefined && commandName !== "serve" && commandName !== "lock") await handleSignals()

const exit = await Effect.runPromiseExit(
  Command.run(lockstep, { version: packageJson.version }).pipe(Effect.provide(presenter), Effect.provide(NodeServices.layer))
)
progress("")
process.exitCode = exitCodeOf(exit)
