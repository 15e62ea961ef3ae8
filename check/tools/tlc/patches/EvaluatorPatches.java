package tlc2.tool.impl;

import lockstep.Fields;
import lockstep.Patch;
import tla2sany.semantic.*;
import tlc2.TLCGlobals;
import tlc2.tool.*;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.IValue;
import tlc2.value.impl.*;
import util.Assert;

/** Patches for the faults in TLC's evaluation of initial predicates and actions. */
public final class EvaluatorPatches {
  // Suppose that a conjunct is f[k], and f is not enumerated. TLC then takes the body of f for the conjunct, because the
  // body may give a variable its value. That is wrong if f has an EXCEPT, or if f belongs to another state, as in f'[k].
  // TLC asks for the field fcnRcd: null selects the body, and any other value is applied to k.

  @Patch(fault = "1515", in = "Tool.getInitStatesAppl", use = "fcnRcd", pinnedOnly = true)
  public static Value appliedInInit(FcnLambdaValue function) {
    return function.excepts != null ? function : function.fcnRcd;
  }

  @Patch(fault = { "1515", "1532" }, in = "Tool.enabledApplImpl", use = "fcnRcd", pinnedOnly = true)
  public static Value applied(FcnLambdaValue function, Tool tool, OpApplNode conjunct, ActionItemList rest, Context context, TLCState state) {
    boolean isPrimed = function.pstate == null;
    return function.excepts != null || isPrimed || differs(function.state, state) ? function : function.fcnRcd;
  }

  @Patch(fault = { "1515", "1532" }, in = "Tool.getNextStatesApplSwitch", use = "fcnRcd", pinnedOnly = true)
  public static Value applied(FcnLambdaValue function, Tool tool, Action action, OpApplNode conjunct, ActionItemList rest, Context context, TLCState state) {
    return applied(function, tool, conjunct, rest, context, state);
  }

  /** A function from an earlier step always differs, because the state in which it was made cannot contain it. */
  private static boolean differs(TLCState made, TLCState state) {
    for (OpDeclNode variable : state.getVars()) {
      IValue value = made.lookup(variable.getName());
      if (value != null && value != state.lookup(variable.getName())) return true;
    }
    return false;
  }

  /** A current TLC still takes a body with primes for the conjunct, even if the function comes from an earlier step. */
  @Patch(fault = "1550", in = { "Tool.getNextStatesApplSwitch", "Tool.enabledApplImpl" }, use = "eval")
  public static Value eval(Tool tool, SemanticNode expression, Context context, TLCState state, TLCState next, int control, CostModel cost) {
    Value value = tool.eval(expression, context, state, next, control, cost);
    // Only the function of a conjunct f[k] is evaluated with KeepLazy.
    return value instanceof FcnLambdaValue function && EvalControl.isKeepLazy(control) ? enumeratedIfOld(function, state) : value;
  }

  private static Value enumeratedIfOld(FcnLambdaValue function, TLCState state) {
    boolean isOld = !function.hasRcd()
      && Specs.getLevel((LevelNode) function.getBody(), function.getCon()) >= LevelConstants.ActionLevel
      && differs(Fields.get(FcnLambdaValue.class, "state", function), state);
    return isOld ? new FcnLambdaValue(function).toFcnRcd() : function;
  }

  // TLC keeps the first value of an operator's argument, unless the argument's own text has a prime.

  /** In Raise(term, term'), the argument `new - old` has no prime, and yet changes with each choice of term'. */
  @Patch(fault = "798", in = "Tool.getNextStatesApplImpl", use = "getOpContext", pinnedOnly = true)
  public static Context bindInAction(Tool tool, OpDefNode operator, ExprOrOpArgNode[] args, Context outer, boolean keeps, CostModel cost, int id) {
    return bind(tool, operator, args, outer, LevelConstants.VariableLevel, cost, id);
  }

  @Patch(fault = "798", in = "Tool.getInitStatesAppl", use = "getOpContext", pinnedOnly = true)
  public static Context bindInInit(Tool tool, OpDefNode operator, ExprOrOpArgNode[] args, Context outer, boolean keeps, CostModel cost, int id) {
    return bind(tool, operator, args, outer, LevelConstants.ConstantLevel, cost, id);
  }

  /** An argument keeps its first value only if its level is at most `fixed`. */
  private static Context bind(Tool tool, OpDefNode operator, ExprOrOpArgNode[] args, Context outer, int fixed, CostModel cost, int id) {
    Context inner = outer;
    for (int k = 0; k < args.length; k++) {
      Object argument = tool.getVal(args[k], outer, true, cost, id);
      // A parameter that is passed on has the context of an earlier call, and stays as it is.
      if (argument instanceof LazyValue lazy && lazy.con == outer && exceeds(args[k], outer, fixed)) argument = new Varying(lazy);
      inner = inner.cons(operator.getParams()[k], argument);
    }
    return inner;
  }

  /**
   * An argument that keeps its value until any variable is assigned. Without that value, each level of a recursion would
   * evaluate all earlier levels again, which takes exponential time. TLC itself keeps nothing in it.
   */
  private static final class Varying extends LazyValue {
    /** The states are copies, because TLC assigns variables in place. */
    private record Evaluation(TLCState state, TLCState next, Value value) {}

    private transient Evaluation last;

    Varying(LazyValue argument) {
      super(argument.expr, argument.con, false, argument.getCostModel());
    }

    Value valueIn(Tool tool, TLCState state, TLCState next, int control) {
      // Threads can share an argument through a function in a state, so the field is read once.
      Evaluation known = last;
      if (known != null && haveSameValues(known.next, next) && haveSameValues(known.state, state)) return known.value;
      Value value = tool.eval(expr, con, state, next, control, getCostModel());
      last = new Evaluation(state.copy(), next.copy(), value);
      return value;
    }

    private static boolean haveSameValues(TLCState one, TLCState other) {
      for (OpDeclNode variable : one.getVars()) {
        if (one.lookup(variable.getName()) != other.lookup(variable.getName())) return false;
      }
      return true;
    }
  }

  /** No argument keeps a value under a prime, where `next` is null, or in ENABLED, which binds variables of its own. */
  @Patch(fault = "798", in = "Tool.evalApplImpl", use = "lookup", pinnedOnly = true)
  public static Object readArgument(
    Tool receiver, SymbolNode name, Context context, TLCState unprimed, boolean cutoff,
    Tool tool, OpApplNode expression, Context outer, TLCState state, TLCState next, int control
  ) {
    Object meaning = receiver.lookup(name, context, unprimed, cutoff);
    if (!(meaning instanceof Varying argument) || next == null || EvalControl.isEnabled(control)) return meaning;
    return argument.valueIn(tool, state, next, control);
  }

  /** The parameters of an expression count with the levels of their arguments. One that may keep its value has passed this test. */
  private static boolean exceeds(LevelNode expression, Context context, int level) {
    if (expression.getLevel() > level) return true;
    for (SymbolNode parameter : expression.getLevelParams()) {
      Object meaning = context.lookup(parameter);
      if (meaning instanceof Varying) return true;
      if (meaning instanceof LazyValue argument) {
        LevelNode text = (LevelNode) argument.expr;
        if (argument.isUncachable() ? exceeds(text, argument.con, level) : text.getLevel() > level) return true;
      } else if (meaning instanceof OpDefNode operator && exceeds(operator, context, level)) return true;
    }
    return false;
  }

  /** For <<A>>_v, TLC evaluates v in two states, and may reuse the first value. Without a next state, it keeps no value. */
  @Patch(fault = "798", in = { "Tool.getNextStates0", "Tool.getNextStatesAllAssigned" }, use = "eval", pinnedOnly = true)
  public static IValue subscript(Tool tool, SemanticNode expression, Context context, TLCState state, CostModel cost) {
    return tool.eval(expression, context, state, null, EvalControl.Clear, cost);
  }

  /** The same holds for ENABLED UNCHANGED e. */
  @Patch(fault = "798", in = "Tool.enabledUnchangedImpl", use = "eval", pinnedOnly = true)
  public static Value unchanged(Tool tool, SemanticNode expression, Context context, TLCState state, TLCState next, int control, CostModel cost) {
    return tool.eval(expression, context, state, EvalControl.isPrimed(control) ? null : next, control, cost);
  }

  /** TLC replaces an argument that is an instance's variable with its substitution, although ENABLED must bind the variable. */
  @Patch(fault = "817", in = "SymbolNodeValueLookupProvider.getVal", use = "lookup", pinnedOnly = true)
  public static Object unlessVariable(Context context, SymbolNode name) {
    return name.getKind() == ASTConstants.VariableDeclKind ? null : context.lookup(name);
  }

  // TLC evaluates @ before the new value of an EXCEPT clause, so @' is the unprimed value. Under a prime, `next` is null.

  /** The @ of an EXCEPT that is primed as a whole. */
  private record PrimedAt(Object value) {}

  @Patch(fault = "1521", in = "Tool.evalApplImpl", use = "cons")
  public static Context bindAt(Context context, SymbolNode name, Object value, Tool tool, OpApplNode expression, Context outer, TLCState state, TLCState next) {
    return context.cons(name, next == null && name == Tool.EXCEPT_AT ? new PrimedAt(value) : value);
  }

  @Patch(fault = "1521", in = "Tool.evalImpl", use = "lookup")
  public static Object readAt(Context context, SymbolNode name, Tool tool, SemanticNode expression, Context outer, TLCState state, TLCState next) {
    Object value = context.lookup(name);
    if (value instanceof PrimedAt at) return at.value;
    if (next == null) Assert.fail("TLC cannot prime the @ at " + expression.getLocation() + ": write what it stands for, such as f[k].");
    return value;
  }

  // TLC splits Next into actions, and evaluates their constant arguments and bound names once. The threads of the search
  // share these values, and would sort them at the same time. An exception keeps TLC from splitting at this place.

  @Patch(fault = "1445", in = "Tool.getActionsAppl", use = "cons", pinnedOnly = true)
  public static Context bindShared(Context context, SymbolNode name, Object value) {
    prepareToShare((Value) value);
    return context.cons(name, value);
  }

  @Patch(fault = "1445", in = "Tool.getActionsAppl", use = "nextElement", pinnedOnly = true)
  public static Context nextShared(ContextEnumerator choices, Tool tool, OpApplNode exists) {
    Context choice = choices.nextElement();
    if (choice == null) return null;
    for (FormalParamNode[] names : exists.getBdedQuantSymbolLists()) {
      for (FormalParamNode name : names) prepareToShare((Value) choice.lookup(name));
    }
    return choice;
  }

  /** TLCSet in an initial predicate also gives one value to all threads. */
  @Patch(fault = "1445", replaces = "tlc2.tool.AbstractChecker.setAllValues", pinnedOnly = true)
  public static void setAllValues(AbstractChecker checker, int register, IValue value) {
    if (hasThreads()) value.deepNormalize();
    faulty$setAllValues(checker, register, value);
  }

  private static native void faulty$setAllValues(AbstractChecker checker, int register, IValue value);

  private static boolean hasThreads() {
    return Integer.getInteger("tlc2.tool.distributed.TLCWorker.threadCount", TLCGlobals.getNumWorkers()) > 1;
  }

  private static void prepareToShare(Value value) {
    if (!hasThreads()) return;
    if (!isExplicit(value)) throw new IllegalArgumentException("The first use of this value would change it.");
    value.deepNormalize();
  }

  /** Whether the value has no part that TLC enumerates only on demand. */
  private static boolean isExplicit(Value value) {
    if (value instanceof SetEnumValue set) return areExplicit(set.elems.toArray());
    if (value instanceof TupleValue tuple) return areExplicit(tuple.elems);
    if (value instanceof RecordValue record) return areExplicit(record.values);
    if (value instanceof FcnRcdValue function) return areExplicit(function.values) && (function.domain == null || areExplicit(function.domain));
    return value instanceof IntValue || value instanceof StringValue || !value.mutates();
  }

  private static boolean areExplicit(Value[] values) {
    for (Value value : values) if (!isExplicit(value)) return false;
    return true;
  }
}
