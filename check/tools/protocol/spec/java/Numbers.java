package tlc2.tool.impl;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import tlc2.tool.TLCState;
import tlc2.value.impl.*;
import util.UniqueString;

/**
 * Numbers for values and states. A value is a row of integers: its kind, and the numbers of its parts. A new row is sent
 * to the parent before its number is used. A sequence and an equal function have different rows, so that TLC gets back
 * the representation that it made; the parent gives them one number.
 */
final class Numbers {
  private final UniqueString[] variables;
  private final String nil;
  /** The model values that are strings in TypeScript. */
  private final Set<UniqueString> modelValues = new HashSet<>();

  Numbers(UniqueString[] variables, String nil) {
    this.variables = variables;
    this.nil = nil;
    for (ModelValue value : ModelValue.mvs) if (!value.val.toString().equals(nil)) modelValues.add(value.val);
  }

  /** TypeScript could not tell this string from a model value. */
  static final class Ambiguous extends RuntimeException {
    Ambiguous(UniqueString name) {
      super("\"" + name + "\" is both a string and a model value, which TypeScript cannot tell apart: rename one");
    }
  }

  // The table of rows

  private int count;
  private int[] items = new int[1 << 14], starts = new int[1 << 12];
  /** Open addressing: the hash in the upper half, the row's number plus 1 in the lower. */
  private long[] slots = new long[1 << 13];
  /** One normalized object for each number; null for a state. */
  private Value[] values = new Value[1 << 12];
  /** The rows that are being built, innermost last. */
  private int[] stack = new int[1 << 10];
  private int top;

  private void push(int item) {
    if (top == stack.length) stack = Arrays.copyOf(stack, 2 * top);
    stack[top++] = item;
  }

  private int hash(int from) {
    int hash = 0;
    for (int k = from; k < top; k++) hash = Integer.rotateLeft((hash + stack[k]) * 0x9e3779b1, 15);
    return hash * 0x85ebca6b ^ hash >>> 13;
  }

  /** The number of the row on the stack, which is then popped; -1 for a new row, which stays for `add`. */
  private int find(int from) {
    int hash = hash(from), mask = slots.length - 1, length = top - from;
    for (int at = hash & mask; slots[at] != 0; at = at + 1 & mask) {
      if ((int) (slots[at] >> 32) != hash) continue;
      int number = (int) slots[at] - 1, start = starts[number], k = 0;
      if (starts[number + 1] - start != length) continue;
      while (k < length && items[start + k] == stack[from + k]) k++;
      if (k < length) continue;
      top = from;
      return number;
    }
    return -1;
  }

  private void place(long slot) {
    int mask = slots.length - 1, at = (int) (slot >> 32) & mask;
    while (slots[at] != 0) at = at + 1 & mask;
    slots[at] = slot;
  }

  /** Numbers the new row on the stack, pops it and sends it; `text` is sent in the place of its parts. */
  private int add(int from, Value value, String text) {
    if (value != null) value.normalize();
    int start = starts[count], end = start + top - from;
    if (end > items.length) items = Arrays.copyOf(items, 2 * end);
    if (count + 2 > starts.length) {
      starts = Arrays.copyOf(starts, 2 * starts.length);
      values = Arrays.copyOf(values, starts.length);
      long[] old = slots;
      slots = new long[2 * starts.length];
      for (long slot : old) if (slot != 0) place(slot);
    }
    System.arraycopy(stack, from, items, start, top - from);
    starts[count + 1] = end;
    values[count] = value;
    place((long) hash(from) << 32 | count + 1);
    if (text == null) Wire.send(stack[from], stack, from + 1, top);
    else Wire.send(stack[from], text);
    top = from;
    return count++;
  }

  // Values

  private static final int recentSize = 1 << 14;
  /** The numbers of recent objects, by identity: most parts of a successor are objects of its predecessor. */
  private final Value[] recent = new Value[recentSize];
  private final int[] recentNumbers = new int[recentSize];

  int of(Value value) {
    if (value instanceof StringValue) return atom(Wire.STRING, ((StringValue) value).val, value);
    if (value instanceof IntValue) return atom(Wire.INTEGER, ((IntValue) value).val, value);
    if (value instanceof ModelValue) return atom(Wire.MODEL_VALUE, ((ModelValue) value).val, value);
    if (value instanceof BoolValue) return atom(Wire.BOOLEAN, ((BoolValue) value).val ? 1 : 0, value);
    int at = System.identityHashCode(value) & recentSize - 1;
    if (recent[at] == value) return recentNumbers[at];
    int from = top;
    try {
      recentNumbers[at] = composite(value);
    } finally {
      top = from;
    }
    recent[at] = value;
    return recentNumbers[at];
  }

  private int atom(int kind, int content, Value value) {
    int from = top;
    push(kind);
    push(content);
    int known = find(from);
    return known >= 0 ? known : add(from, value, null);
  }

  private int atom(int kind, UniqueString text, Value value) {
    int from = top;
    push(kind == Wire.MODEL_VALUE && text.toString().equals(nil) ? Wire.NIL : kind);
    push(text.getTok());
    int known = find(from);
    if (known >= 0) return known;
    if (kind != Wire.STRING || !modelValues.contains(text)) return add(from, value, text.toString());
    top = from;
    throw new Ambiguous(text);
  }

  private int composite(Value value) {
    if (value instanceof TupleValue) return sequence(((TupleValue) value).elems);
    if (value instanceof RecordValue) return record((RecordValue) value);
    FcnRcdValue function = value instanceof Enumerable ? null : (FcnRcdValue) value.toFcnRcd();
    if (function != null) return function(function);
    SetEnumValue set = (SetEnumValue) value.toSetEnum();
    if (set == null) throw new IllegalStateException("a state contains " + value + ", which is not a finite value");
    return set(set.elems);
  }

  /** The objects of every `step`th number on the stack, from `first` on. */
  private Value[] parts(int first, int step) {
    Value[] parts = new Value[(top - first + step - 1) / step];
    for (int k = 0; k < parts.length; k++) parts[k] = values[stack[first + k * step]];
    return parts;
  }

  private int sequence(Value[] elements) {
    int from = top;
    push(Wire.SEQUENCE);
    for (Value element : elements) push(of(element));
    int known = find(from);
    return known >= 0 ? known : add(from, new TupleValue(parts(from + 1, 1)), null);
  }

  private int record(RecordValue record) {
    record.normalize();
    int from = top;
    push(Wire.RECORD);
    for (int k = 0; k < record.names.length; k++) {
      push(atom(Wire.NAME, record.names[k], null));
      push(of(record.values[k]));
    }
    int known = find(from);
    if (known >= 0) return known;
    // Such a record would look like a function of model values.
    if (record.names.length > 0 && modelValues.containsAll(Arrays.asList(record.names))) {
      throw new Ambiguous(record.names[0]);
    }
    return add(from, new RecordValue(record.names, parts(from + 2, 2), true), null);
  }

  private int function(FcnRcdValue function) {
    function.normalize();
    int from = top;
    push(Wire.FUNCTION);
    for (int k = 0; k < function.values.length; k++) {
      push(of(function.intv != null ? IntValue.gen(function.intv.low + k) : function.domain[k]));
      push(of(function.values[k]));
    }
    int known = find(from);
    if (known >= 0) return known;
    Value[] results = parts(from + 2, 2);
    if (function.intv != null) return add(from, new FcnRcdValue(function.intv, results), null);
    return add(from, new FcnRcdValue(parts(from + 1, 2), results, true), null);
  }

  /** Sorting the elements' numbers is cheaper than normalizing the set, which only a new set needs. */
  private int set(ValueVec elements) {
    int from = top;
    push(Wire.SET);
    for (int k = 0; k < elements.size(); k++) push(of(elements.elementAt(k)));
    Arrays.sort(stack, from + 1, top);
    int end = top;
    top = Math.min(end, from + 2);
    for (int k = top; k < end; k++) if (stack[k] != stack[top - 1]) stack[top++] = stack[k];
    int known = find(from);
    return known >= 0 ? known : add(from, new SetEnumValue(parts(from + 1, 1), false), null);
  }

  /** The sequence of an action's name and the values with these numbers. */
  int label(UniqueString action, int[] arguments) {
    int from = top;
    push(Wire.SEQUENCE);
    push(atom(Wire.NAME, action, null));
    for (int argument : arguments) push(argument);
    int known = find(from);
    return known >= 0 ? known : add(from, null, null);
  }

  // States

  /** `before` is the number of the predecessor, or -1. */
  int of(TLCState state, int before) {
    int from = top;
    push(Wire.STATE);
    for (int k = 0; k < variables.length; k++) {
      Value value = (Value) state.lookup(variables[k]);
      int old = before < 0 ? -1 : items[starts[before] + 1 + k];
      push(old >= 0 && values[old] == value ? old : of(value));
    }
    int known = find(from);
    return known >= 0 ? known : add(from, null, null);
  }

  TLCState state(int number) {
    TLCState state = TLCState.Empty.createEmpty();
    for (int k = 0; k < variables.length; k++) state.bind(variables[k], values[items[starts[number] + 1 + k]]);
    return state;
  }
}
