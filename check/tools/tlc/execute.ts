/** Runs a short Java program to its end. This file loads without Effect. */
import { execFile } from "node:child_process"
import type { Environment } from "../support/userCache.ts"
import type { Command } from "./javaOptions.ts"

export interface Executed {
  /** The exit code, the signal, or an error's code such as "ENOENT". */
  readonly status: number | string
  /** The standard output, followed by the standard error. */
  readonly output: string
}

interface Options {
  readonly cwd?: string
  readonly env?: Environment
  /** Kills the program, and rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined
}

export const execute = async (command: Command, options: Options): Promise<Executed> => {
  const executed = await new Promise<Executed>((resolve) => {
    const java = execFile(...command, { ...options, killSignal: "SIGKILL" }, (error, stdout, stderr) => {
      const settle = (): void => resolve({ status: error?.code ?? error?.signal ?? 0, output: `${stdout}\n${stderr}` })
      // After an abort, the program may still write into a directory that the caller is about to remove.
      if (java.pid !== undefined && java.exitCode === null && java.signalCode === null) java.once("exit", settle)
      else settle()
    })
  })
  options.signal?.throwIfAborted()
  return executed
}
