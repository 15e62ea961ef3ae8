package tlc2.tool.impl;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import tla2sany.semantic.*;
import tla2sany.st.Location;
import tlc2.tool.*;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.Value;
import util.SimpleFilenameToStream;
import util.UniqueString;

/**
 * TLC's evaluator, with the hooks that the oracle needs: the actions through which a step passes, the conditions that it
 * reaches, and the place of an error. The class is in TLC's package because it overrides what is protected there.
 */
final class Evaluator extends Tool {
  // Static, because TLC evaluates the constants in its constructor, before the fields of a subclass exist.
  private static final UniqueString print = UniqueString.uniqueStringOf("Print");
  private static final UniqueString printT = UniqueString.uniqueStringOf("PrintT");
  private static final UniqueString tlcGet = UniqueString.uniqueStringOf("TLCGet");
  private static final UniqueString trace = UniqueString.uniqueStringOf("Trace");
  /** The latest application of Print or PrintT. */
  static SemanticNode printing;
  /** For each module, the innermost expression that the current exception has passed; innermost module first. */
  static final LinkedHashMap<String, SemanticNode> failing = new LinkedHashMap<>();

  Naming naming;
  /** Set only while the oracle answers `why`. */
  Obstacles obstacles;
  /** Set only while the oracle answers `conjunct`. */
  Conjunct conjunct;

  Evaluator(String module, String config) {
    super(module, config, new SimpleFilenameToStream());
  }

  /** The module, the first line and column, and the last line and column. */
  static String place(SemanticNode node) {
    Location at = node.getLocation();
    return at.source() + " " + at.beginLine() + " " + at.beginColumn() + " " + at.endLine() + " " + at.endColumn();
  }

  static String failingPlaces() {
    ArrayList<String> places = new ArrayList<>();
    for (SemanticNode node : failing.values()) places.add(place(node));
    return String.join(",", places);
  }

  static void failsAt(SemanticNode node) {
    failing.putIfAbsent(node.getLocation().source(), node);
  }

  private static void notePrint(OpApplNode node) {
    UniqueString name = node.getOperator().getName();
    if (name == print || name == printT) printing = node;
  }

  /** The oracle's states have no history. A current TLC would answer as if each of them were an initial state. */
  private void refuseHistory(OpApplNode node, Context c, TLCState s0, TLCState s1, int control, CostModel cm) {
    if (!(node.getOperator() instanceof OpDefNode)) return;
    OpDefNode definition = ((OpDefNode) node.getOperator()).getSource();
    if (definition.getName() == trace && definition.getLocation().source().equals("TLCExt")) {
      throw new IllegalStateException("Trace has a value only in TLC's own search: use a variable instead");
    }
    if (definition.getName() != tlcGet || !definition.getLocation().source().equals("TLC")) return;
    String key = evalImpl(node.getArgs()[0], c, s0, s1, control, cm).toString();
    if (key.equals("\"level\"") || key.equals("\"action\"")) {
      throw new IllegalStateException("TLCGet(" + key + ") was undefined.");
    }
  }

  @Override protected void getInitStatesAppl(
    OpApplNode node, ActionItemList rest, Context c, TLCState state, IStateFunctor f, CostModel cm
  ) {
    notePrint(node);
    try {
      super.getInitStatesAppl(node, rest, c, state, f, cm);
    } catch (RuntimeException | StackOverflowError error) {
      failsAt(node);
      throw error;
    }
  }

  @Override protected TLCState getNextStatesAppl(
    Action a, OpApplNode node, ActionItemList rest, Context c, TLCState s0, TLCState s1, INextStateFunctor f, CostModel cm
  ) {
    notePrint(node);
    boolean isAction = naming.isAction(node);
    if (isAction && !naming.enter(node, c, rest)) return s1;
    try {
      if (obstacles != null) obstacles.enter(node, rest, s0, s1);
      TLCState result = naming.isAwaited(rest, node)
        ? stepwise(a, node, rest, c, s0, s1, f, cm)
        : getNextStatesApplImpl(a, node, rest, c, s0, s1, f, cm);
      if (obstacles != null) obstacles.leave();
      return result;
    } catch (RuntimeException | StackOverflowError error) {
      failsAt(node);
      throw error;
    } finally {
      if (isAction) naming.leave();
    }
  }

  /**
   * Once every variable has its next value, TLC evaluates the remaining conjuncts as plain expressions, and an action
   * among them would not name the step. So TLC gets this conjunct alone, and each of its results is continued here.
   */
  private TLCState stepwise(
    Action a, OpApplNode node, ActionItemList rest, Context c, TLCState s0, TLCState s1, INextStateFunctor f, CostModel cm
  ) {
    INextStateFunctor continued = new INextStateFunctor() {
      @Override public Object addElement(TLCState from, Action action, TLCState to) {
        naming.isDeferring = false;
        getNextStates(a, rest.carPred(), rest.cdr(), rest.carContext(), from, to.copy(), f, cm);
        naming.isDeferring = true;
        return this;
      }

      @Override public Object addElement(TLCState initial) {
        throw new UnsupportedOperationException();
      }
    };
    naming.isDeferring = true;
    try {
      return getNextStatesApplImpl(a, node, ActionItemList.Empty, c, s0, s1, continued, cm);
    } finally {
      naming.isDeferring = false;
    }
  }

  @Override public Value eval(SemanticNode node, Context c, TLCState s0, TLCState s1, int control, CostModel cm) {
    if (obstacles == null) return evalImpl(node, c, s0, s1, control, cm);
    Value value = evalImpl(node, c, s0, s1, control, cm);
    obstacles.evaluated(node, value, s0, s1);
    return value;
  }

  @Override protected Value evalAppl(OpApplNode node, Context c, TLCState s0, TLCState s1, int control, CostModel cm) {
    notePrint(node);
    try {
      refuseHistory(node, c, s0, s1, control, cm);
      if (conjunct == null) return evalApplImpl(node, c, s0, s1, control, cm);
      conjunct.enter();
      Value value = evalApplImpl(node, c, s0, s1, control, cm);
      conjunct.leave(node, c, value);
      return value;
    } catch (RuntimeException | StackOverflowError error) {
      failsAt(node);
      throw error;
    }
  }

  // The remaining methods are abstract in Tool, and need no hook.

  @Override protected TLCState getNextStates(
    Action a, SemanticNode node, ActionItemList rest, Context c, TLCState s0, TLCState s1, INextStateFunctor f, CostModel cm
  ) {
    return getNextStatesImpl(a, node, rest, c, s0, s1, f, cm);
  }

  @Override protected TLCState processUnchanged(
    Action a, SemanticNode node, ActionItemList rest, Context c, TLCState s0, TLCState s1, INextStateFunctor f, CostModel cm
  ) {
    return processUnchangedImpl(a, node, rest, c, s0, s1, f, cm);
  }

  @Override protected Value setSource(SemanticNode node, Value value) {
    return value;
  }

  @Override public TLCState enabled(
    SemanticNode node, IActionItemList rest, Context c, TLCState s0, TLCState s1, CostModel cm
  ) {
    return enabledImpl(node, (ActionItemList) rest, c, s0, s1, cm);
  }

  @Override protected TLCState enabledAppl(
    OpApplNode node, ActionItemList rest, Context c, TLCState s0, TLCState s1, CostModel cm
  ) {
    return enabledApplImpl(node, rest, c, s0, s1, cm);
  }

  @Override protected TLCState enabledUnchanged(
    SemanticNode node, ActionItemList rest, Context c, TLCState s0, TLCState s1, CostModel cm
  ) {
    return enabledUnchangedImpl(node, rest, c, s0, s1, cm);
  }
}
