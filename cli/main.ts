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

const [command, ...given] = process.argv.slice(2)

if (command === "serve") (await import("./common/serverProcess.ts")).protectServerProcess()

const args = command === "drive" ? (await import("./drive/withSeparator.ts")).withSeparator(given)
  : command === "verify" ? (await import("./quickly.ts")).withLastValues(given)
  : given
process.argv.splice(3, Infinity, ...args)

/** Whether it is a command for which there is a quick way, and that has done it all. */
const quickly = async (): Promise<boolean> => {
  switch (command) {
    case "verify":
      return (await import("./quickly.ts")).verify(args)
    case "explore":
      return (await import("./exploreFastPath.ts")).exploreQuickly(args)
    default:
      return false
  }
}

if (!(await quickly())) await import("./lockstep.ts")
