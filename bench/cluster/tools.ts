/** The programs that the benchmarks need, and their versions. */
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { Missing } from "./commandLine.ts"

const tools = {
  etcd: { command: ["etcd", "--version"], debian: "etcd-server" },
  Go: { command: ["go", "version"], debian: "golang" },
  Java: { command: ["java", "--version"], debian: "default-jre-headless" },
  "redis-benchmark": { command: ["redis-benchmark", "--version"], debian: "redis-tools" },
  strace: { command: ["strace", "--version"], debian: "strace" }
} as const

export type Tool = keyof typeof tools

/** Throws `Missing` unless the tool is on the PATH. */
export const versionOf = (tool: Tool): string => {
  const { command: [program, flag], debian } = tools[tool]
  const version = /\d+(?:\.\d+)*/.exec(spawnSync(program, [flag], { encoding: "utf8" }).stdout ?? "")?.[0]
  if (version === undefined) throw new Missing(`${tool} is not installed; Debian's package is ${debian}`)
  return version
}
