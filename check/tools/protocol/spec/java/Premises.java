package tlc2.tool.impl;

import java.util.*;
import tla2sany.semantic.*;
import tlc2.tool.*;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.LazyValue;

/**
 * The left sides of ~>, and of => before a temporal formula, that no state has made true so far. Under a quantifier, one
 * true instance is enough. The reply has a TEXT for each: the name of its PROPERTY, and its place.
 */
final class Premises implements ToolGlobals {
  private static final class Premise {
    String property;
    SemanticNode node;
    final List<Context> instances = new ArrayList<>();
  }

  private final Evaluator tlc;
  /** By the path from the property, because a definition may be applied in several places. */
  private final Map<String, Premise> unmet = new LinkedHashMap<>();

  Premises(Evaluator tlc, Map<String, ExprNode> properties) {
    this.tlc = tlc;
    for (String name : properties.keySet()) collect(name, name, properties.get(name), Context.Empty);
  }

  private void collect(String property, String path, SemanticNode node, Context c) {
    if (node instanceof LetInNode) collect(property, path, ((LetInNode) node).getBody(), c);
    else if (node instanceof LabelNode) collect(property, path, ((LabelNode) node).getBody(), c);
    else if (node instanceof OpApplNode) application(property, path + " " + node.getUid(), (OpApplNode) node, c);
    else if (node instanceof SubstInNode) {
      Context inner = c;
      for (Subst with : ((SubstInNode) node).getSubsts()) inner = inner.cons(with.getOp(), tlc.getVal(with.getExpr(), c, false));
      collect(property, path, ((SubstInNode) node).getBody(), inner);
    }
  }

  private void application(String property, String path, OpApplNode node, Context c) {
    int code = BuiltInOPs.getOpCode(node.getOperator().getName());
    Object meaning = code == 0 ? tlc.lookup(node.getOperator(), c, false) : null;
    ExprOrOpArgNode[] args = node.getArgs();
    if (meaning instanceof LazyValue) collect(property, path, ((LazyValue) meaning).expr, ((LazyValue) meaning).con);
    if (node.getLevel() != LevelConstants.TemporalLevel) return;
    if (meaning instanceof OpDefNode && !((OpDefNode) meaning).getInRecursive()) {
      OpDefNode definition = (OpDefNode) meaning;
      Context inner = c;
      for (int k = 0; k < args.length; k++) inner = inner.cons(definition.getParams()[k], tlc.getVal(args[k], c, false));
      collect(property, path, definition.getBody(), inner);
    } else if (code == OPCODE_bf || code == OPCODE_be) {
      IContextEnumerator instances = tlc.contexts(node, c, TLCState.Empty, TLCState.Empty, EvalControl.Clear);
      for (Context inner; (inner = instances.nextElement()) != null;) collect(property, path, args[0], inner);
    } else if (code == OPCODE_leadto || code == OPCODE_implies) {
      if (args[0].getLevel() <= LevelConstants.VariableLevel) add(property, path, args[0], c);
      collect(property, path, args[1], c);
    } else if (code != 0 && code != OPCODE_lnot) {
      for (ExprOrOpArgNode arg : args) collect(property, path, arg, c);
    }
  }

  private void add(String property, String path, SemanticNode node, Context c) {
    unmet.putIfAbsent(path, new Premise());
    Premise premise = unmet.get(path);
    premise.property = property;
    premise.node = node;
    premise.instances.add(c);
  }

  void see(TLCState state) {
    for (Iterator<Premise> each = unmet.values().iterator(); each.hasNext();) if (mayHold(each.next(), state)) each.remove();
  }

  private boolean mayHold(Premise premise, TLCState state) {
    try {
      for (Context c : premise.instances) {
        Object truth = tlc.eval(premise.node, c, state, TLCState.Empty, EvalControl.Clear, CostModel.DO_NOT_RECORD);
        if (((BoolValue) truth).val) return true;
      }
      return false;
    } catch (RuntimeException undefined) {
      // A parameter may stand for a temporal formula.
      return true;
    }
  }

  void send() {
    for (Premise premise : unmet.values()) Wire.send(Wire.TEXT, premise.property + "\n" + Evaluator.place(premise.node));
  }
}
