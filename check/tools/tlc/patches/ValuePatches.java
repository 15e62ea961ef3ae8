package tlc2.value.impl;

import lockstep.Fields;
import lockstep.Patch;
import tlc2.tool.EvalControl;
import tlc2.tool.TLCStateFun;
import util.BufferedDataInputStream;

/** Patches for the faults in TLC's sets, functions, numbers and bags. */
public final class ValuePatches {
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

  /** Value.isEmpty fails on an infinite set. */
  private static boolean isEmpty(Value set) {
    if (set instanceof SetOfFcnsValue functions) return !isEmpty(functions.domain) && isEmpty(functions.range);
    if (set instanceof SetOfRcdsValue records) return hasEmpty(records.values);
    if (set instanceof SetOfTuplesValue tuples) return hasEmpty(tuples.sets);
    return set instanceof Enumerable && set.isEmpty();
  }

  private static boolean hasEmpty(Value[] sets) {
    for (Value set : sets) if (isEmpty(set)) return true;
    return false;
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

  /** TLC's method uses up the EXCEPT clauses, which other functions share. It gets copies. */
  @Patch(fault = "1302", replaces = "FcnLambdaValue.toFcnRcd", pinnedOnly = true)
  public static Value toFcnRcd(FcnLambdaValue function) {
    if (function.fcnRcd != null) return function.fcnRcd;
    if (function.excepts == null) return faulty$toFcnRcd(function);
    FcnLambdaValue copy = new FcnLambdaValue(function);
    copy.excepts = function.excepts.clone();
    for (int k = 0; k < copy.excepts.length; k++) {
      copy.excepts[k] = new ValueExcept(copy.excepts[k], copy.excepts[k].idx);
    }
    return function.fcnRcd = (FcnRcdValue) faulty$toFcnRcd(copy);
  }

  private static native Value faulty$toFcnRcd(FcnLambdaValue function);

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

  // Values on disk

  /** TLC reads the letters of Latin-1 back from disk as negative bytes. */
  @Patch(fault = "1076", replaces = "util.BufferedDataInputStream.readString", pinnedOnly = true)
  public static String readString(BufferedDataInputStream stream, int length) {
    char[] text = faulty$readString(stream, length).toCharArray();
    for (int k = 0; k < text.length; k++) text[k] &= 0xff;
    return new String(text);
  }

  private static native String faulty$readString(BufferedDataInputStream stream, int length);
}
