package tlc2.value.impl;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import lockstep.Fields;
import lockstep.Patch;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpApplNode;
import tlc2.module.Bags;
import tlc2.module.Sequences;
import tlc2.output.EC;
import tlc2.tool.EvalControl;
import tlc2.tool.EvalException;
import tlc2.tool.TLCStateFun;
import tlc2.tool.impl.Tool;
import tlc2.value.IBoolValue;
import tlc2.value.IValueOutputStream;
import util.Assert;
import util.BufferedDataInputStream;

/** Patches for the faults in TLC's sets, functions, numbers and bags. */
public final class ValuePatches {
  private static final String BAGS = "tlc2.module.Bags.";
  private static final String COUNTS = "the sum of a bag's counts: use smaller, positive counts.";

  // Sets

  /** TLC's method compares domains and ranges, which is wrong if one of them is empty. */
  @Patch(fault = "1407", replaces = "SetOfFcnsValue.equals")
  public static boolean equals(SetOfFcnsValue a, Object other) {
    if (other instanceof SetOfFcnsValue b) {
      if (isEmpty(a.domain) || isEmpty(b.domain)) return isEmpty(a.domain) && isEmpty(b.domain);
      if (isEmpty(a.range) || isEmpty(b.range)) return isEmpty(a.range) && isEmpty(b.range);
    }
    return faulty$equals(a, other);
  }

  private static native boolean faulty$equals(SetOfFcnsValue a, Object other);

  /** TLC's method calls [{} -> Nat], [Nat -> {}] and [Nat -> {0}] infinite. */
  @Patch(fault = "1407", replaces = "SetOfFcnsValue.isFinite")
  public static boolean isFinite(SetOfFcnsValue set) {
    return faulty$isFinite(set) || isEmpty(set.domain) || set.range.isFinite() && set.range.size() < 2;
  }

  private static native boolean faulty$isFinite(SetOfFcnsValue set);

  /** TLC's method calls [a : {}, b : Nat] infinite. */
  @Patch(fault = "35a6e0e9a", replaces = "SetOfRcdsValue.isFinite", pinnedOnly = true)
  public static boolean isFinite(SetOfRcdsValue records) {
    return faulty$isFinite(records) || isEmpty(records);
  }

  private static native boolean faulty$isFinite(SetOfRcdsValue records);

  @Patch(fault = "35a6e0e9a", replaces = "SetOfTuplesValue.isFinite", pinnedOnly = true)
  public static boolean isFinite(SetOfTuplesValue tuples) {
    return faulty$isFinite(tuples) || isEmpty(tuples);
  }

  private static native boolean faulty$isFinite(SetOfTuplesValue tuples);

  @Patch(fault = "35a6e0e9a", replaces = "tlc2.module.Sequences.isFinite", pinnedOnly = true)
  public static boolean isFinite(Sequences sequences) {
    return faulty$isFinite(sequences) || isEmpty(Fields.get(Sequences.class, "range", sequences));
  }

  private static native boolean faulty$isFinite(Sequences sequences);

  /** Value.isEmpty fails on an infinite set. */
  private static boolean isEmpty(Value set) {
    if (set instanceof SetOfFcnsValue functions) return !isEmpty(functions.domain) && isEmpty(functions.range);
    if (set instanceof SetOfRcdsValue records) return hasEmpty(records.values);
    if (set instanceof SetOfTuplesValue tuples) return hasEmpty(tuples.sets);
    return set instanceof Enumerable && set.isFinite() && set.isEmpty();
  }

  private static boolean hasEmpty(Value[] sets) {
    for (Value set : sets) if (isEmpty(set)) return true;
    return false;
  }

  /** All loops over one SUBSET {} share an enumeration, so \E a, b \in SUBSET {} finds nothing. */
  @Patch(fault = "1e5cb06dd", in = { "SubsetValue.elementsNormalized", "SubsetValue.kElements" }, use = "emptyEnumeration", pinnedOnly = true)
  public static ValueEnumeration onlyEmptySet(SubsetValue subsets) {
    return new SetEnumValue(new Value[] { new SetEnumValue() }, true).elements();
  }

  /** The filter {<<a, b>> \in S : P} binds the first components of a longer tuple. */
  @Patch(fault = "ec64e6925", in = "tlc2.tool.impl.Tool.evalApplImpl", use = "elems", pinnedOnly = true)
  public static Value[] components(TupleValue tuple, Tool tool, OpApplNode binder) {
    requireFit(tuple, binder.getBdedQuantSymbolLists()[0]);
    return tuple.elems;
  }

  private static void requireFit(Value value, FormalParamNode[] names) {
    if (value instanceof TupleValue tuple && tuple.size() != names.length) {
      Assert.fail("TLC cannot bind " + names.length + " names to the tuple " + tuple + ": bind one name, and index it.");
    }
  }

  /** TLC tells functions on empty intervals apart by their bounds. Each such interval is 1..0. */
  @Patch(fault = "1432", replaces = { "tlc2.module.Naturals.DotDot", "tlc2.module.Integers.DotDot" })
  public static IntervalValue interval(IntValue low, IntValue high) {
    return high.val < low.val ? new IntervalValue(1, 0) : new IntervalValue(low.val, high.val);
  }

  /** After the largest integer, TLC's enumeration of an interval continues with the smallest. */
  @Patch(fault = "1433", replaces = "IntervalValue$Enumerator.nextElement", pinnedOnly = true)
  public static Value nextElement(IntervalValue.Enumerator elements) {
    if (elements.index == Integer.MIN_VALUE) {
      IntervalValue interval = Fields.get(IntervalValue.Enumerator.class, "this$0", elements);
      if (interval.low != Integer.MIN_VALUE) return null;
    }
    return faulty$nextElement(elements);
  }

  private static native Value faulty$nextElement(IntervalValue.Enumerator elements);

  // Functions

  /**
   * TLC's method uses up the EXCEPT clauses, which other functions share. It gets copies.
   * For [<<a, b>> \in S |-> e], it also binds the first components of a longer tuple.
   */
  @Patch(fault = { "1302", "ed8c8f1c6" }, replaces = "FcnLambdaValue.toFcnRcd", pinnedOnly = true)
  public static Value toFcnRcd(FcnLambdaValue function) {
    if (function.fcnRcd != null) return function.fcnRcd;
    FcnParams params = function.params;
    for (int k = 0; k < params.isTuples.length; k++) if (params.isTuples[k]) requireFitOfAll(params.domains[k], params.formals[k]);
    if (function.excepts == null) return faulty$toFcnRcd(function);
    FcnLambdaValue copy = new FcnLambdaValue(function);
    copy.excepts = function.excepts.clone();
    for (int k = 0; k < copy.excepts.length; k++) {
      copy.excepts[k] = new ValueExcept(copy.excepts[k], copy.excepts[k].idx);
    }
    return function.fcnRcd = (FcnRcdValue) faulty$toFcnRcd(copy);
  }

  private static native Value faulty$toFcnRcd(FcnLambdaValue function);

  private static void requireFitOfAll(Value domain, FormalParamNode[] names) {
    if (domain instanceof SetOfTuplesValue product && product.sets.length == names.length) return;
    if (domain instanceof Enumerable set) {
      ValueEnumeration elements = set.elements();
      for (Value element; (element = elements.nextElement()) != null;) requireFit(element, names);
    }
  }

  /** In [p, q \in S, <<a, b>> \in T |-> e], TLC takes the tuple from S. It is right if each argument has its own set. */
  @Patch(fault = "181330706", replaces = "FcnParams.elements", pinnedOnly = true)
  public static ValueEnumeration elements(FcnParams params) {
    if (params.argLen == params.domains.length) return faulty$elements(params);
    List<Value> sets = new ArrayList<>();
    for (int k = 0; k < params.domains.length; k++) {
      for (int n = params.isTuples[k] ? 1 : params.formals[k].length; n > 0; n--) sets.add(params.domains[k]);
    }
    return faulty$elements(new FcnParams(new FormalParamNode[sets.size()][1], new boolean[sets.size()], sets.toArray(new Value[0])));
  }

  private static native ValueEnumeration faulty$elements(FcnParams params);

  /** TLC's method ignores the EXCEPT clauses. It only decides whether this is a sequence. */
  @Patch(fault = "1145", replaces = "FcnLambdaValue.toTuple", pinnedOnly = true)
  public static Value toTuple(FcnLambdaValue function) {
    Value tuple = faulty$toTuple(function);
    return tuple == null || function.excepts == null ? tuple : function.toFcnRcd().toTuple();
  }

  private static native Value faulty$toTuple(FcnLambdaValue function);

  /**
   * SelectSeq and other operators in Java forget that they are inside ENABLED when they apply their operator argument.
   * Only ENABLED makes states of the class TLCStateFun.
   */
  @Patch(fault = "725", replaces = "OpLambdaValue.apply", pinnedOnly = true)
  public static Value apply(OpLambdaValue operator, Value[] args, int control) {
    boolean isInEnabled = operator.state instanceof TLCStateFun || operator.pstate instanceof TLCStateFun;
    return faulty$apply(operator, args, isInEnabled ? EvalControl.setEnabled(control) : control);
  }

  private static native Value faulty$apply(OpLambdaValue operator, Value[] args, int control);

  // Numbers and bags

  /** Naturals rounds (0 - 1) \div 2 up to 0. */
  @Patch(fault = "52a6ba2d8", replaces = "tlc2.module.Naturals.Divide", pinnedOnly = true)
  public static IntValue divide(IntValue dividend, IntValue divisor) {
    return divisor.val > 0 ? IntValue.gen(Math.floorDiv(dividend.val, divisor.val)) : faulty$Divide(dividend, divisor);
  }

  private static native IntValue faulty$Divide(IntValue dividend, IntValue divisor);

  /** TLC's method also requires a positive count, which the definition does not. */
  @Patch(fault = "a121004b2", replaces = "tlc2.module.Bags.BagIn", pinnedOnly = true)
  public static IBoolValue bagIn(Value element, Value bag) {
    return Bags.BagToSet(bag).member(element) ? BoolValue.ValTrue : BoolValue.ValFalse;
  }

  /** The sum of two counts is negative after an overflow. */
  @Patch(fault = "341472c7e", in = { BAGS + "BagCup", BAGS + "BagUnion", BAGS + "BagOfAll" }, use = "gen", pinnedOnly = true)
  public static IntValue count(int sum) {
    if (sum < 0) throw new EvalException(EC.TLC_MODULE_OVERFLOW, COUNTS);
    return IntValue.gen(sum);
  }

  @Patch(fault = "341472c7e", replaces = BAGS + "BagCardinality", pinnedOnly = true)
  public static IntValue bagCardinality(Value bag) {
    IntValue cardinality = faulty$BagCardinality(bag);
    long sum = 0;
    for (Value count : ((FcnRcdValue) bag.toFcnRcd()).values) sum += ((IntValue) count).val;
    if (sum != cardinality.val) throw new EvalException(EC.TLC_MODULE_OVERFLOW, COUNTS);
    return cardinality;
  }

  private static native IntValue faulty$BagCardinality(Value bag);

  // Values on disk

  /** Only a fingerprint enumerates a value, so one outside the VIEW may reach the disk unevaluated. TLC then drops its filter. */
  @Patch(fault = "1487", replaces = "SetPredValue.write", pinnedOnly = true)
  public static void write(SetPredValue filtered, IValueOutputStream out) throws IOException {
    filtered.toSetEnum().write(out);
  }

  /** TLC's method crashes on such a function. */
  @Patch(fault = "1487", replaces = "FcnLambdaValue.write", pinnedOnly = true)
  public static void write(FcnLambdaValue function, IValueOutputStream out) throws IOException {
    new FcnLambdaValue(function).toFcnRcd().write(out);
  }

  /** TLC reads the letters of Latin-1 back from disk as negative bytes. */
  @Patch(fault = "1076", replaces = "util.BufferedDataInputStream.readString", pinnedOnly = true)
  public static String readString(BufferedDataInputStream stream, int length) {
    char[] text = faulty$readString(stream, length).toCharArray();
    for (int k = 0; k < text.length; k++) text[k] &= 0xff;
    return new String(text);
  }

  private static native String faulty$readString(BufferedDataInputStream stream, int length);
}
