/** What a model of `verify --model` gets for `lockstep/linearizability`. The build bundles this file with the command. */

// Without this import, the bundler splits the command's chunks by what the library uses, and each `verify` loads more files.
import "./common/verifying.ts"

export * from "../entries/linearizability.ts"
