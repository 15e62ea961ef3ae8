package tlc2.tool.impl;

import java.util.ArrayList;
import java.util.List;
import tla2sany.semantic.*;
import tlc2.tool.*;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Value;

/**
 * Finds the conjunct that makes an invariant false. TLC stops a conjunction or a universal quantifier at the first false
 * part, so the cause of a false expression is the part that was evaluated last.
 * The reply has a TEXT for each definition on the way, outermost first. Its lines are the definition's name (empty for
 * the first), the place of the false expression in it, and "NAME = VALUE" for each parameter and each bound variable.
 */
final class Conjunct implements ToolGlobals {
  /** A false expression, and the part of it that is the cause. */
  private static final class Link {
    OpApplNode node;
    Context context;
    Link cause;
  }

  private final Evaluator tlc;
  private final TLCState state;
  /** The latest expression that was evaluated, if it was false. */
  private Link latest;

  Conjunct(Evaluator tlc, TLCState state) {
    this.tlc = tlc;
    this.state = state;
  }

  void enter() {
    latest = null;
  }

  void leave(OpApplNode node, Context context, Value value) {
    Link cause = latest;
    latest = null;
    if (!(value instanceof BoolValue) || ((BoolValue) value).val) return;
    latest = new Link();
    latest.node = node;
    latest.context = context;
    int code = codeOf(node);
    boolean isConjunction = code == OPCODE_cl || code == OPCODE_land || code == OPCODE_bf;
    if (code == 0 || isConjunction || isConditional(node)) latest.cause = cause;
  }

  /** 0 for a definition, a parameter or a variable. */
  private static int codeOf(OpApplNode node) {
    return BuiltInOPs.getOpCode(node.getOperator().getName());
  }

  private static boolean isConditional(OpApplNode node) {
    int code = codeOf(node);
    return code == OPCODE_implies || code == OPCODE_ite || code == OPCODE_case;
  }

  private static OpDefNode definitionOf(OpApplNode node) {
    return node.getOperator().getKind() == ASTConstants.UserDefinedOpKind ? (OpDefNode) node.getOperator() : null;
  }

  private Value eval(SemanticNode node, Context context) {
    return tlc.eval(node, context, state, TLCState.Empty, EvalControl.Clear, CostModel.DO_NOT_RECORD);
  }

  /** Null if the formula is true. */
  private Link traced(SemanticNode formula, Context context) {
    latest = null;
    tlc.conjunct = this;
    try {
      eval(formula, context);
      return latest;
    } finally {
      tlc.conjunct = null;
    }
  }

  /** Sends nothing, and returns false, if the formula is true. */
  boolean send(SemanticNode formula, Context context) {
    List<Link> chain = new ArrayList<>();
    for (Link link = traced(formula, context); link != null; link = link.cause) {
      chain.add(link);
      OpDefNode definition = definitionOf(link.node);
      // TLC has kept the value of a constant definition, or of one in a LET, and did not enter it.
      if (link.cause != null || definition == null || definition.getArity() > 0) continue;
      link.cause = traced(definition.getBody(), link.context);
    }
    if (chain.isEmpty()) return false;
    // A simple consequence says little without its condition.
    while (chain.size() > 1 && isConditional(chain.get(chain.size() - 2).node)) chain.remove(chain.size() - 1);
    String name = "";
    StringBuilder bindings = new StringBuilder();
    for (Link link : chain) {
      OpDefNode definition = definitionOf(link.node);
      boolean isLast = link == chain.get(chain.size() - 1);
      if (!isLast && codeOf(link.node) == OPCODE_bf) addBound(link, bindings);
      if (!isLast && definition == null) continue;
      Wire.send(Wire.TEXT, name + "\n" + Evaluator.place(link.node) + bindings);
      if (isLast) break;
      name = definition.getName().toString();
      bindings = parameters(link, definition);
    }
    return true;
  }

  private static void add(SymbolNode name, Object value, StringBuilder bindings) {
    String text = value.toString().replace('\n', ' ');
    bindings.append('\n').append(name.getName()).append(" = ").append(text);
  }

  private static void addBound(Link quantifier, StringBuilder bindings) {
    for (FormalParamNode[] names : quantifier.node.getBdedQuantSymbolLists()) {
      for (FormalParamNode name : names) add(name, quantifier.cause.context.lookup(name), bindings);
    }
  }

  private StringBuilder parameters(Link call, OpDefNode definition) {
    StringBuilder bindings = new StringBuilder();
    FormalParamNode[] names = definition.getParams();
    for (int k = 0; k < names.length; k++) {
      try {
        if (names[k].getArity() == 0) add(names[k], eval(call.node.getArgs()[k], call.context), bindings);
      } catch (RuntimeException undefined) {
        // TLC evaluates arguments lazily, so one that is not used may have no value.
      }
    }
    return bindings;
  }
}
