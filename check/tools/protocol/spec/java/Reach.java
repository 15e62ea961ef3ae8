package tlc2.tool.impl;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import tla2sany.semantic.*;
import util.UniqueString;

/** Which expressions may apply one action, judged by their syntax. The others need no evaluation to find its steps. */
final class Reach {
  final UniqueString action;
  private final Evaluator tlc;
  private final IdentityHashMap<SemanticNode, Boolean> known = new IdentityHashMap<>();
  /** Whether the action is passed to an operator or a module, where a parameter may then stand for it. */
  private boolean isPassed;

  Reach(Evaluator tlc, UniqueString action) {
    this.tlc = tlc;
    this.action = action;
    mentions(tlc.getNextStateSpec().pred);
  }

  boolean mentions(SemanticNode node) {
    Boolean result = known.get(node);
    if (result == null) known.put(node, result = search(node, Collections.newSetFromMap(new IdentityHashMap<>())));
    return result;
  }

  /** Whether this expression, or a conjunct that remains after it, may apply the action. */
  boolean mayApply(SemanticNode node, ActionItemList rest) {
    if (isPassed || mentions(node)) return true;
    for (; !rest.isEmpty(); rest = rest.cdr()) if (mentions(rest.carPred())) return true;
    return false;
  }

  /** `fruitless` holds the definitions that are being searched, or were searched in vain. */
  private boolean search(SemanticNode node, Set<Object> fruitless) {
    if (node instanceof LetInNode) return search(((LetInNode) node).getBody(), fruitless);
    if (node instanceof LabelNode) return search(((LabelNode) node).getBody(), fruitless);
    if (node instanceof OpArgNode) return operator(((OpArgNode) node).getOp(), fruitless);
    if (node instanceof SubstInNode) {
      for (Subst with : ((SubstInNode) node).getSubsts()) isPassed |= search(with.getExpr(), fruitless);
      return search(((SubstInNode) node).getBody(), fruitless) || isPassed;
    }
    if (!(node instanceof OpApplNode)) return false;
    SymbolNode operator = ((OpApplNode) node).getOperator();
    boolean found = false;
    for (SemanticNode argument : ((OpApplNode) node).getArgs()) found |= search(argument, fruitless);
    isPassed |= found && operator.getKind() != ASTConstants.BuiltInKind;
    return operator(operator, fruitless) || found;
  }

  private boolean operator(SymbolNode operator, Set<Object> fruitless) {
    if (operator.getName() == action) return true;
    // The configuration may have replaced the definition.
    Object definition = tlc.lookup(operator);
    if (!(definition instanceof OpDefNode)) return false;
    SemanticNode body = ((OpDefNode) definition).getBody();
    if (known.get(body) == Boolean.TRUE) return true;
    if (!fruitless.add(definition) || !search(body, fruitless)) return false;
    known.put(body, true);
    return true;
  }
}
