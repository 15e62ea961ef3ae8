/** Lockstep and its user must share one copy of Effect: a copy does not recognize the markers of another. */
import * as SchemaAST from "effect/SchemaAST"
import packageJson from "../../../package.json" with { type: "json" }

const nodePrototype: object = Object.getPrototypeOf(SchemaAST.Unknown.prototype)

/** The reason to refuse a Schema that another copy of Effect has made. */
export const foreignSchema = ({ ast }: { readonly ast: SchemaAST.AST }): string | undefined =>
  Object.prototype.isPrototypeOf.call(nodePrototype, ast) ? undefined : "comes from another copy of effect than "
    + `Lockstep's: run "npm install effect@${packageJson.peerDependencies.effect}" and "npm dedupe"`
