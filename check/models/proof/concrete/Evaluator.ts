/** Evaluates the operators of TLA+ modules on values. Each operator is compiled into JavaScript on first use. */
import { compileFunction } from "node:vm"
import { refuse, Untranslatable } from "../tla/index.ts"
import type { Modules, Node, Place } from "../tla/index.ts"
import { javaScriptOf } from "./javaScriptOf.ts"
import { builtIns, runtime } from "./operators.ts"
import type { Operator } from "./operators.ts"
import type { RecordValue, Value } from "./values.ts"

/** An implication in the named definition. */
export interface Premise extends Place {
  readonly definition: string
}

/** Receives the result of each defined operator, innermost first. */
export type Watcher = (name: string, result: Value) => void

/** Evaluation throws `EvaluationError` for an expression without a value, and `Untranslatable` for an unknown name. */
export class Evaluator {
  readonly #modules: Modules
  readonly #operators: Map<string, Operator>
  readonly #expressions = new WeakMap<Node, { readonly names: string; readonly operator: Operator }>()
  readonly #given: ReadonlySet<string>
  readonly #watch: Watcher | undefined
  readonly #premises: Array<Premise> = []
  /** For each of `#premises`: whether it was ever true. */
  readonly #met: Array<boolean> = []

  /** `constants` gives the declared constants and variables a meaning, and overrides definitions. */
  constructor(modules: Modules, constants: Readonly<Record<string, Operator>>, watch?: Watcher) {
    this.#modules = modules
    this.#operators = new Map(Object.entries({ ...builtIns, ...constants }))
    this.#given = new Set(this.#operators.keys())
    this.#watch = watch
  }

  call(name: string, ...args: Array<Value>): Value {
    return this.operator(name)(...args)
  }

  /** The value of an expression whose free names are the fields of `scope`. */
  value(node: Node, scope: RecordValue = {}): Value {
    const names = Object.keys(scope)
    let known = this.#expressions.get(node)
    if (known?.names !== names.join()) {
      this.#expressions.set(node, known = { names: names.join(), operator: this.#compile("", names, node) })
    }
    return known.operator(...Object.values(scope))
  }

  operator(name: string, place?: Place): Operator {
    const known = this.#operators.get(name)
    if (known !== undefined) return known
    const { body, params } = this.#modules.get(name) ?? refuse(`${name} has no value`, place)
    // A recursive operator is linked to this forwarder.
    this.#operators.set(name, (...args) => this.call(name, ...args))
    try {
      const operator = this.#compile(name, params, body)
      this.#operators.set(name, operator)
      return operator
    } catch (error) {
      this.#operators.delete(name)
      throw error
    }
  }

  /** The implications whose premise has never been true, in the operators used so far and in those they refer to. */
  unmetPremises(): ReadonlyArray<Premise> {
    return this.#premises.filter((_, n) => !this.#met[n])
  }

  #compile(definition: string, params: ReadonlyArray<string>, body: Node): Operator {
    const linked: Array<Operator> = []
    const text = javaScriptOf(params, body, {
      call: (node, args) => {
        const { isArgument, operator } = this.#link(node.name, args.length, node)
        const variable = `operator${linked.push(operator) - 1}`
        return isArgument ? variable : `${variable}(${args.join()})`
      },
      premiseHolds: ({ file, line }) => {
        this.#premises.push({ definition, file, line })
        return `met[${this.#met.push(false) - 1}] = true`
      }
    })
    const watch = definition === "" ? undefined : this.#watch
    const environment = {
      ...runtime,
      ...Object.fromEntries(linked.map((operator, n) => [`operator${n}`, operator])),
      met: this.#met,
      watch
    }
    // The wrapper is a part of the text, so that V8 optimizes it for each operator separately.
    const names = params.map((_, n) => `a${n}`).join()
    const source = watch === undefined ? `return ${text}` : `const f = ${text}
      return (${names}) => { const v = f(${names}); watch(${JSON.stringify(definition)}, v); return v }`
    const build = compileFunction(source, Object.keys(environment), { filename: definition })
    return build(...Object.values(environment)) as Operator
  }

  /** An operator that cannot be compiled fails only if it is called. `isArgument`: it is passed to another operator. */
  #link(name: string, count: number, place: Place): { readonly operator: Operator; readonly isArgument: boolean } {
    try {
      const operator = this.operator(name, place)
      const arity = this.#given.has(name) ? count : this.#modules.get(name)!.params.length
      if (count > 0 && count !== arity) refuse(`${name} takes ${arity} arguments, not ${count}`, place)
      return { operator, isArgument: count !== arity }
    } catch (error) {
      if (!(error instanceof Untranslatable)) throw error
      return {
        operator: () => {
          throw error
        },
        isArgument: false
      }
    }
  }
}
