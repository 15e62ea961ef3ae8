/** Lockstep and its user must share one copy of Effect: a copy does not recognize the markers of another. */
import * as SchemaAST from "effect/SchemaAST"
import packageJson from "../../../package.json" with { type: "json" }

/** The reason to refuse a Schema that another copy of Effect has made. */
export const foreignSchema = ({ ast }: { readonly ast: SchemaAST.AST }): string | undefined =>
  ast instanceof Reflect.get(SchemaAST, ast._tag) ? undefined : "comes from another copy of effect than "
    + `Lockstep's: run "npm install effect@${packageJson.peerDependencies.effect}" and "npm dedupe"`
