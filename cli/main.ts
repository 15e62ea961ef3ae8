#!/usr/bin/env node
/** `lockstep`: the command line. */
import module from "node:module"

try {
  await import("../src/node.ts")
} catch (error) {
  console.error((error as Error).message)
  process.exit(4)
}

// The second start finds the modules compiled.
module.enableCompileCache()

const [command, ...args] = process.argv.slice(2)

if (command === "serve") (await import("./common/serverProcess.ts")).protectServerProcess()

/** Whether it is a command for which there is a quick way, and that has done it all. */
const quickly = async (): Promise<boolean> => {
  switch (command) {
    case "verify":
      return (await import("./quickly.ts")).verify(args)
    case "get":
    case "put":
    case "append":
    case "cas":
    case "delete":
      (await import("./common/signals.ts")).handleSignalsSoon()
      return (await import("./askingQuickly.ts")).askQuickly(command, args)
    case "serve":
      return (await import("./serveFastPath.ts")).serveQuickly(args)
    case "explore":
      return (await import("./exploreFastPath.ts")).exploreQuickly(args)
    default:
      return false
  }
}

if (command === "drive") process.argv.splice(3, Infinity, ...(await import("./drive/withSeparator.ts")).withSeparator(args))
if (command === "verify") process.argv.splice(3, Infinity, ...(await import("./quickly.ts")).withLastValues(args))

if (!(await quickly())) await import("./lockstep.ts")
