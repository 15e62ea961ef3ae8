package tlc2.tool.liveness;

import lockstep.Patch;
import tlc2.output.EC;
import tlc2.tool.ITool;
import tlc2.tool.TLCState;
import tlc2.value.IFcnLambdaValue;
import tlc2.value.impl.FcnLambdaValue;
import util.Assert;

/** Patches for the faults in TLC's check of temporal formulas. */
public final class LivenessPatches {
  /** TLC's count of the disjuncts can overflow to 0, which drops the formula. The words are TLC's. */
  @Patch(fault = "742", replaces = "LNConj.toDNF")
  public static LiveExprNode toDNF(LNConj conjunction) {
    double disjuncts = 1;
    for (int k = 0; k < conjunction.getCount(); k++) {
      if (conjunction.getBody(k).toDNF() instanceof LNDisj part) disjuncts *= part.getCount();
    }
    if (disjuncts > Integer.MAX_VALUE) {
      Assert.fail(EC.TLC_LIVE_CANNOT_HANDLE_FORMULA, "because it exceeds the maximum supported size in disjunctive normal form.");
    }
    return faulty$toDNF(conjunction);
  }

  private static native LiveExprNode faulty$toDNF(LNConj conjunction);

  /**
   * A node of the tableau checks only its formulas with variables. It thus accepts a state although it requires FALSE,
   * and a true property such as FALSE ~> P gets a counterexample.
   */
  @Patch(fault = "604", replaces = "TBGraphNode.isConsistent", pinnedOnly = true)
  public static boolean isConsistent(TBGraphNode node, TLCState state, ITool tool) {
    TBPar formulas = node.getPar();
    for (int k = 0; k < formulas.size(); k++) {
      LiveExprNode formula = formulas.exprAt(k);
      boolean isConstant = formula.getLevel() == 0;
      if (isConstant && !formula.eval(tool, state, null)) return false;
    }
    return faulty$isConsistent(node, state, tool);
  }

  private static native boolean faulty$isConsistent(TBGraphNode node, TLCState state, ITool tool);

  /** The tableau ignores a negation in front of [] or <>, so every negation must first move to a predicate. */
  @Patch(fault = "1443", in = "Liveness.processLiveness", use = "simplify", pinnedOnly = true)
  public static LiveExprNode inPositiveForm(LiveExprNode formula) {
    return formula.pushNeg(false).simplify();
  }

  /** A lookup enlarges a full table, and the scan of a component then misses the states that have moved. */
  @Patch(fault = "1523", in = "TableauNodePtrTable.getLoc", use = "grow", pinnedOnly = true)
  public static void keepSize(TableauNodePtrTable table) {}

  /** TLC takes the body of a function for f[k], unless the function is enumerated. The body lacks the EXCEPT clauses. */
  @Patch(fault = "1515", in = "Liveness.astToLiveAppl", use = "hasRcd", pinnedOnly = true)
  public static boolean mustApply(IFcnLambdaValue function) {
    return function.hasRcd() || ((FcnLambdaValue) function).excepts != null;
  }
}
