package tlc2.tool.impl;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Set;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Value;

/**
 * Finds the condition that stops an action, for each list of arguments. TLC evaluates a conjunct with the list of the
 * conjuncts that remain, and evaluates those in nested calls. The attempt that left the fewest conjuncts came closest,
 * and its innermost expression is the obstacle.
 */
final class Obstacles {
  private static final class Attempt {
    SemanticNode node;
    ActionItemList rest;
    /** The fewest conjuncts that remained after one was true. */
    int remaining = Integer.MAX_VALUE;
    int depth;

    boolean isBehind(Attempt other) {
      return remaining != other.remaining ? remaining > other.remaining : depth < other.depth;
    }
  }

  private final Naming naming;
  private final ArrayList<Attempt> path = new ArrayList<>();
  private final LinkedHashMap<Integer, Attempt> closest = new LinkedHashMap<>();
  /** The labels of the steps that exist. */
  final Set<Integer> taken = new HashSet<>();

  Obstacles(Naming naming) {
    this.naming = naming;
  }

  private static int length(ActionItemList list) {
    int length = 0;
    for (; !list.isEmpty(); list = list.cdr()) length++;
    return length;
  }

  void enter(SemanticNode node, ActionItemList rest, TLCState from, TLCState to) {
    int label = naming.label(from, to);
    Attempt attempt = new Attempt();
    attempt.node = node;
    attempt.rest = rest;
    attempt.depth = path.size();
    if (label >= 0 && !path.isEmpty()) {
      Attempt outer = path.get(path.size() - 1);
      int left = length(rest);
      attempt.remaining = left < length(outer.rest) ? Math.min(left, outer.remaining) : outer.remaining;
      // The conjuncts before the action's own do not count.
      if (!closest.containsKey(label)) attempt.remaining = Integer.MAX_VALUE;
    }
    path.add(attempt);
    Attempt best = closest.get(label);
    if (label >= 0 && (best == null || !attempt.isBehind(best))) closest.put(label, attempt);
  }

  void leave() {
    path.remove(path.size() - 1);
  }

  /** Once every variable has its next value, TLC evaluates the remaining conjuncts as plain expressions. */
  void evaluated(SemanticNode node, Value value, TLCState from, TLCState to) {
    if (path.isEmpty() || !(value instanceof BoolValue) || ((BoolValue) value).val) return;
    for (ActionItemList rest = path.get(path.size() - 1).rest; !rest.isEmpty(); rest = rest.cdr()) {
      if (rest.carPred() != node) continue;
      enter(node, rest.cdr(), from, to);
      leave();
      return;
    }
  }

  /** Sends each label without a step, and the place of its obstacle; the closest attempt first. */
  void send() {
    closest.keySet().removeAll(taken);
    while (!closest.isEmpty()) {
      Integer best = null;
      for (Integer label : closest.keySet()) {
        if (best == null || closest.get(best).isBehind(closest.get(label))) best = label;
      }
      Wire.send(Wire.TEXT, best + "\n" + Evaluator.place(closest.remove(best).node));
    }
  }
}
