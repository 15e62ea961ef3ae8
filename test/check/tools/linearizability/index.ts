/** The library at another path, which models in a checkout may import. */
export * from "../../../../check/tools/linearizability/index.ts"
