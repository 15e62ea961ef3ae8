/** The flag `--cluster` of commands that work on an existing cluster. */
import * as Flag from "effect/cli/Flag"
import { defaultClusterFile } from "./localCluster.ts"

export const clusterFlag = (description: string): Flag.Flag<string> =>
  Flag.String("cluster").pipe(
    Flag.withDescription(`${description} (default: ${defaultClusterFile})`),
    Flag.withDefault(defaultClusterFile)
  )
