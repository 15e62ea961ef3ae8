/** Wraps the functions of the code, so that each call is reported with the arguments of its operator. */
import { setOf } from "../../models/proof/concrete/index.ts"
import type { Operator, Value } from "../../models/proof/concrete/index.ts"

/** The module of `spec` in which operators are evaluated, and the values of its constants. */
export interface Scope {
  readonly module: string
  /** These may also replace definitions. All scopes of one module give the same names. */
  readonly constants: Readonly<Record<string, Operator>>
}

export interface Call<Result> {
  readonly scope: Scope
  readonly name: string
  readonly run: () => Result
  /** The arguments of the operator. */
  readonly args: () => ReadonlyArray<Value>
  /** A result of the code as a value of the specification. */
  readonly value: (result: Result) => Value
  /** Whether the arguments come from messages, requests or states that no rule has produced. */
  readonly isInvented?: boolean
}

/** Runs a call, and returns its result. */
export type Caller = <Result>(call: Call<Result>) => Result

export const inventing = (caller: Caller): Caller => (call) => caller({ ...call, isInvented: true })

type Conversions<Args> = { readonly [N in keyof Args]-?: (arg: Args[N]) => Value | undefined }

/** How each argument of a function, and its result, become values of the specification. */
type Signature<F> = F extends (...args: infer Args) => infer Result
  ? readonly [args: Conversions<Args>, result: (result: Result, args: Args) => Value]
  : never

type AnyFunction = (...args: Array<unknown>) => unknown

/** The functions of `code` that have a signature. Their calls go through `caller`. */
export const rulesOf = <Code, Name extends keyof Code & string>(
  caller: Caller,
  scope: Scope,
  code: Code,
  signatures: { readonly [N in Name]: NoInfer<Signature<Code[N]>> }
): Pick<Code, Name> => {
  const wrapped = (name: Name): AnyFunction => (...args) => {
    const [conversions, value] = signatures[name] as unknown as Signature<AnyFunction>
    return caller({
      scope,
      name,
      run: () => (code[name] as AnyFunction)(...args),
      args: () => conversions.map((convert, n) => convert(args[n])).filter((arg) => arg !== undefined),
      value: (result) => value(result, args)
    })
  }
  return Object.fromEntries(Object.keys(signatures).map((name) => [name, wrapped(name as Name)])) as Pick<Code, Name>
}

/** Plain data is the same in both languages. */
export const plain = (data: unknown): Value => data as Value

/** The operator lacks this parameter, or takes it from a constant. */
export const omitted = (): undefined => undefined

/** An optional result is a set of at most one element. */
export const optional = <A>(convert: (a: A) => Value) => (a: A | undefined): Value =>
  setOf(a === undefined ? [] : [convert(a)])
