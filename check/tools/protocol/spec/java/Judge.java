package tlc2.tool.impl;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.*;
import tla2sany.semantic.*;
import tlc2.tool.EvalControl;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.*;

/**
 * Answers "judge NAME KIND SUBJECT ...": the truth of a definition in states (KIND is "state") or of steps ("step").
 * The reply is one TEXT with 1, 0 or ? for each subject, or nothing if the module has no such definition.
 * A subject is one or two states, as words with commas between them. A state is #NUMBER, or the value of each variable
 * in the prefix notation of judge.ts.
 */
final class Judge {
  private final Evaluator tlc;
  private final Numbers numbers;
  private final String nil;

  Judge(Evaluator tlc, Numbers numbers, String nil) {
    this.tlc = tlc;
    this.numbers = numbers;
    this.nil = nil;
  }

  void answer(String[] words) {
    boolean ofSteps = words[2].equals("step");
    List<ExprNode> parts = new ArrayList<>();
    ExprNode body = bodyOf(words[1]);
    if (body == null || !split(body, false, parts)) return;
    for (ExprNode part : parts) if ((part.getLevel() == LevelConstants.ActionLevel) != ofSteps) return;
    StringBuilder truths = new StringBuilder();
    for (int k = 3; k < words.length; k++) truths.append(truth(parts, words[k], ofSteps));
    Wire.send(Wire.TEXT, truths.toString());
  }

  /** The configuration may have replaced the definition. */
  ExprNode bodyOf(String name) {
    Object found = tlc.defns.get(name);
    return found instanceof OpDefNode && ((OpDefNode) found).getArity() == 0 ? ((OpDefNode) found).getBody() : null;
  }

  /** Collects a predicate, or each P of a conjunction of formulas []P. False for any other temporal formula. */
  private boolean split(ExprNode node, boolean needsBox, List<ExprNode> parts) {
    if (node.getLevel() != LevelConstants.TemporalLevel) return !needsBox && parts.add(node);
    if (!(node instanceof OpApplNode)) return false;
    String operator = ((OpApplNode) node).getOperator().getName().toString();
    ExprOrOpArgNode[] args = ((OpApplNode) node).getArgs();
    if (operator.equals("[]")) return split((ExprNode) args[0], false, parts);
    if (operator.equals("$ConjList") || operator.equals("\\land")) {
      for (ExprOrOpArgNode conjunct : args) if (!split((ExprNode) conjunct, true, parts)) return false;
      return true;
    }
    ExprNode body = bodyOf(operator);
    return body != null && split(body, true, parts);
  }

  private char truth(List<ExprNode> parts, String subject, boolean isStep) {
    try {
      Deque<String> words = new ArrayDeque<>(Arrays.asList(subject.split(",")));
      TLCState before = state(words), after = isStep ? state(words) : TLCState.Empty;
      for (ExprNode part : parts) {
        Value value = tlc.eval(part, Context.Empty, before, after, EvalControl.Clear, CostModel.DO_NOT_RECORD);
        if (!((BoolValue) value).val) return '0';
      }
      return '1';
    } catch (RuntimeException | StackOverflowError error) {
      return '?';
    }
  }

  TLCState state(String subject) {
    return state(new ArrayDeque<>(Arrays.asList(subject.split(","))));
  }

  private TLCState state(Deque<String> words) {
    if (words.peek().startsWith("#")) return numbers.state(Integer.parseInt(words.pop().substring(1)));
    TLCState state = TLCState.Empty.createEmpty();
    for (OpDeclNode variable : tlc.getSpecProcessor().getVariablesNodes()) state.bind(variable.getName(), value(words));
    return state;
  }

  private Value value(Deque<String> words) {
    char kind = words.peek().charAt(0);
    String rest = words.pop().substring(1);
    if (kind == 't' || kind == 'f') return kind == 't' ? BoolValue.ValTrue : BoolValue.ValFalse;
    if (kind == 'i') return IntValue.gen(Integer.parseInt(rest));
    if (kind == 'n' || kind == 's') return named(kind == 'n' ? nil : URLDecoder.decode(rest, StandardCharsets.UTF_8));
    Value[] parts = new Value[Integer.parseInt(rest)];
    for (int k = 0; k < parts.length; k++) parts[k] = value(words);
    Value value = kind == '<' ? new TupleValue(parts) : kind == '{' ? new SetEnumValue(parts, false) : function(parts);
    value.normalize();
    return value;
  }

  private static Value named(String name) {
    for (ModelValue value : ModelValue.mvs) if (value.val.toString().equals(name)) return value;
    return new StringValue(name);
  }

  private static Value function(Value[] pairs) {
    Value[] keys = new Value[pairs.length / 2], results = new Value[keys.length];
    for (int k = 0; k < keys.length; k++) {
      keys[k] = pairs[2 * k];
      results[k] = pairs[2 * k + 1];
    }
    return new FcnRcdValue(keys, results, false);
  }
}
