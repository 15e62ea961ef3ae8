/** What a model of `verify --model` gets for `lockstep/linearizability`. The build bundles this file with the command. */
export * from "../entries/linearizability.ts"
