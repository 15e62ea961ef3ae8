package tlc2.tool.impl;

import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import tla2sany.semantic.*;
import tlc2.tool.*;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * The name and the arguments of a step. Among the actions through which the step passes, the outermost one that the
 * parent has listed names it. Without one, the outermost action that is more than a choice among other actions does.
 * A listed next-state relation names only the steps that pass through no other listed action.
 */
final class Naming implements ToolGlobals {
  private static final UniqueString unnamed = UniqueString.uniqueStringOf("Next");

  private final Evaluator tlc;
  private final Numbers numbers;
  private final Set<UniqueString> listed = Collections.newSetFromMap(new IdentityHashMap<>());
  /** If set, only the steps through this action are wanted, and it takes the place of the list. */
  Reach only;
  /** Whether conjuncts that may apply a listed action remain outside TLC's list (Evaluator.stepwise). */
  boolean isDeferring;
  private final Map<UniqueString, Reach> reaches = new IdentityHashMap<>();

  /** The applications of actions that the evaluation is in, outermost first. */
  private OpApplNode[] applied = new OpApplNode[16];
  private Context[] contexts = new Context[16];
  private int depth;
  /** The position of the outermost listed one, or -1. */
  private int firstListed = -1;

  Naming(Evaluator tlc, Numbers numbers) {
    this.tlc = tlc;
    this.numbers = numbers;
  }

  void list(String[] names) {
    listed.clear();
    for (String name : names) listed.add(UniqueString.uniqueStringOf(name));
  }

  Reach reach(UniqueString action) {
    if (!reaches.containsKey(action)) reaches.put(action, new Reach(tlc, action));
    return reaches.get(action);
  }

  /** Whether the step may get its name from one of the conjuncts that remain, and not from this expression. */
  boolean isAwaited(ActionItemList rest, SemanticNode node) {
    if (firstListed >= 0 || isDeferring || rest.isEmpty() || rest.carKind() < IActionItemList.PRED) return false;
    for (; !rest.isEmpty(); rest = rest.cdr()) if (mentionsListed(rest.carPred())) return !mentionsListed(node);
    return false;
  }

  private boolean mentionsListed(SemanticNode node) {
    if (only != null) return only.mentions(node);
    for (UniqueString name : listed) if (reach(name).mentions(node)) return true;
    return false;
  }

  private boolean isListed(UniqueString name) {
    return only == null ? listed.contains(name) : name == only.action;
  }

  private boolean isRelation(OpApplNode action) {
    return action == tlc.getNextStateSpec().pred || action.getOperator().getName() == unnamed;
  }

  boolean isAction(OpApplNode node) {
    // Inside a listed action, no other action can name the step.
    if (firstListed >= 0 || node.getOperator().getKind() != ASTConstants.UserDefinedOpKind) return false;
    return node.getLevel() >= LevelConstants.ActionLevel || isListed(node.getOperator().getName());
  }

  /** False if no step through this action is wanted; `leave` is then not called. */
  boolean enter(OpApplNode action, Context context, ActionItemList rest) {
    if (isListed(action.getOperator().getName()) && (only != null || !isRelation(action))) firstListed = depth;
    else if (only != null && !isDeferring && !only.mayApply(action, rest)) return false;
    if (depth == applied.length) {
      applied = Arrays.copyOf(applied, 2 * depth);
      contexts = Arrays.copyOf(contexts, 2 * depth);
    }
    applied[depth] = action;
    contexts[depth++] = context;
    return true;
  }

  void leave() {
    if (--depth == firstListed) firstListed = -1;
  }

  /** The position of the action that names the current step, or -1. */
  private int position() {
    if (firstListed >= 0) return firstListed;
    for (int k = 0; k < depth; k++) if (isListed(applied[k].getOperator().getName())) return k;
    int first = depth > 0 && applied[0] == tlc.getNextStateSpec().pred ? 1 : 0;
    if (first == 0 && only == null && listed.contains(unnamed)) return -1;
    for (int k = first; k < depth; k++) if (!chooses(((OpDefNode) applied[k].getOperator()).getBody())) return k;
    return depth - 1;
  }

  private static boolean chooses(SemanticNode body) {
    if (body instanceof LetInNode) return chooses(((LetInNode) body).getBody());
    if (body instanceof SubstInNode) return chooses(((SubstInNode) body).getBody());
    if (!(body instanceof OpApplNode)) return false;
    int code = BuiltInOPs.getOpCode(((OpApplNode) body).getOperator().getName());
    if (code == OPCODE_be) return chooses(((OpApplNode) body).getArgs()[0]);
    return code == 0 || code == OPCODE_dl || code == OPCODE_lor;
  }

  /** The number of the current step's label, or -1 if the step is not wanted. */
  int label(TLCState from, TLCState to) {
    int at = position();
    UniqueString name = at < 0 ? unnamed : applied[at].getOperator().getName();
    if (only != null && name != only.action) return -1;
    if (at < 0) return numbers.label(name, new int[0]);
    ExprOrOpArgNode[] given = applied[at].getArgs();
    int[] arguments = new int[given.length];
    int count = 0;
    for (ExprOrOpArgNode argument : given) {
      if (argument instanceof OpArgNode || argument.getLevel() >= LevelConstants.ActionLevel) continue;
      arguments[count++] = argument(argument, contexts[at], from, to);
    }
    return numbers.label(name, count == given.length ? arguments : Arrays.copyOf(arguments, count));
  }

  /** TLC evaluates arguments lazily, so one of them may be infinite or undefined in a correct step. It becomes "?". */
  private int argument(SemanticNode argument, Context context, TLCState from, TLCState to) {
    try {
      Value value = tlc.eval(argument, context, from, to, EvalControl.Clear, CostModel.DO_NOT_RECORD);
      return numbers.of(value);
    } catch (Numbers.Ambiguous ambiguous) {
      throw ambiguous;
    } catch (RuntimeException undefined) {
      Evaluator.failing.clear();
      return numbers.of(new StringValue("?"));
    }
  }
}
