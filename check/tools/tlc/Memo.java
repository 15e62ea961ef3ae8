import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.SymbolNode;
import tlc2.util.FP64;
import tlc2.value.impl.Applicable;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.OpLambdaValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueVec;
import util.ToolIO;

/**
 * The operators of spec/Memo.tla, for TLC: public methods of a module's name take the place of its definitions. Every value met
 * has a number, which it shares with those that are equal to it, and no other; results are kept by the numbers of arguments.
 */
public final class Memo {
  private static final ConcurrentHashMap<Long, Integer> numbers = new ConcurrentHashMap<>();
  private static final ConcurrentHashMap<Integer, Value> values = new ConcurrentHashMap<>();

  private static synchronized int add(Long fingerprint, Value value) {
    Integer known = numbers.get(fingerprint);
    if (known != null) return known;
    int number = values.size();
    values.put(number, value);
    numbers.put(fingerprint, number);
    return number;
  }

  private static int find(Value value) {
    Long fingerprint = value.fingerPrint(FP64.New());
    Integer known = numbers.get(fingerprint);
    if (known == null) known = add(fingerprint, value);
    // TLC itself couldn't tell states apart that differ in these.
    if (!values.get(known).equals(value)) throw new IllegalStateException("two values have one fingerprint");
    return known;
  }

  private static final ThreadLocal<Memo> ofThread = ThreadLocal.withInitial(Memo::new);
  private static final int objects = 1 << 16;

  /** Numbers of objects met lately, by identity: to find them by their contents takes long. */
  private final Value[] met = new Value[objects];
  private final int[] numberOf = new int[objects];
  private final HashMap<Object, HashMap<Long, Value>> results = new HashMap<>();
  /** Those of the last difference, which several properties ask for. */
  private Value minuend, subtrahend, difference;
  /** Numbers whose values have been printed. */
  private final BitSet told = new BitSet();

  private int number(Value value) {
    int at = System.identityHashCode(value) & objects - 1;
    if (met[at] != value) {
      numberOf[at] = find(value);
      met[at] = value;
    }
    return numberOf[at];
  }

  /** The results of an operator so far, or null where they must not be kept. */
  private HashMap<Long, Value> resultsOf(OpLambdaValue operator) {
    // Within an INSTANCE, the context replaces constants and variables: one definition then has several meanings.
    if (operator.con.lookupName((name) -> name instanceof OpDeclNode) != null) return null;
    HashMap<Long, Value> known = results.get(operator.opDef);
    if (known == null) {
      Set<SymbolNode> others = new HashSet<>(operator.opDef.getBody().getAllParams());
      others.removeAll(Arrays.asList(operator.opDef.getParams()));
      // Constants are none of these: outside an INSTANCE they are always the same.
      others.removeIf((other) -> !(other instanceof FormalParamNode));
      if (operator.opDef.getBody().getLevel() > 0 || !others.isEmpty()) {
        throw new IllegalArgumentException(operator.opDef.getName() + " depends on more than its arguments");
      }
      results.put(operator.opDef, known = new HashMap<>());
    }
    return known;
  }

  /** `b` is null for an operator that takes one argument. */
  private static Value evaluate(OpLambdaValue operator, Value a, Value b) {
    return operator.apply(b == null ? new Value[] { a } : new Value[] { a, b }, 0);
  }

  private Value apply(OpLambdaValue operator, HashMap<Long, Value> known, Value a, Value b) {
    if (known == null) return evaluate(operator, a, b);
    int first = number(a), second = b == null ? 0 : number(b);
    // Different keys stay different when multiplied by an odd number, and spread.
    Long key = ((long) first << 32 | second) * 0x9E3779B97F4A7C15L;
    Value result = known.get(key);
    if (result == null) {
      result = evaluate(operator, a, b);
      result.deepNormalize();
      // One object for equal ones, whose number is found at once.
      if (result instanceof RecordValue) result = values.get(number(result));
      known.put(key, result);
    }
    return result;
  }

  private boolean holds(OpLambdaValue operator, HashMap<Long, Value> known, Value a, Value b) {
    return ((BoolValue) apply(operator, known, a, b)).val;
  }

  /** Of a function, in the order of its domain. */
  private static Value[] valuesOf(Value function) {
    function.normalize();
    return function instanceof RecordValue ? ((RecordValue) function).values : ((FcnRcdValue) function.toFcnRcd()).values;
  }

  private static Value truth(boolean value) {
    return value ? BoolValue.ValTrue : BoolValue.ValFalse;
  }

  public static Value Memo1(Value f, Value a) {
    return Memo2(f, a, null);
  }

  public static Value Memo2(Value f, Value a, Value b) {
    Memo memo = ofThread.get();
    OpLambdaValue operator = (OpLambdaValue) f;
    return memo.apply(operator, memo.resultsOf(operator), a, b);
  }

  public static Value Each(Value p, Value f) {
    return EachWith(p, f, null);
  }

  public static Value EachWith(Value p, Value f, Value x) {
    Memo memo = ofThread.get();
    OpLambdaValue operator = (OpLambdaValue) p;
    HashMap<Long, Value> known = memo.resultsOf(operator);
    for (Value value : valuesOf(f)) if (!memo.holds(operator, known, value, x)) return truth(false);
    return truth(true);
  }

  public static Value Pairwise(Value p, Value f) {
    Memo memo = ofThread.get();
    OpLambdaValue operator = (OpLambdaValue) p;
    HashMap<Long, Value> known = memo.resultsOf(operator);
    Value[] all = valuesOf(f);
    for (Value a : all) for (Value b : all) if (!memo.holds(operator, known, a, b)) return truth(false);
    return truth(true);
  }

  public static Value Pointwise(Value p, Value f, Value g) {
    Memo memo = ofThread.get();
    OpLambdaValue operator = (OpLambdaValue) p;
    HashMap<Long, Value> known = memo.resultsOf(operator);
    Applicable left = (Applicable) f, right = (Applicable) g;
    ValueVec domain = ((SetEnumValue) left.getDomain().toSetEnum().normalize()).elems;
    for (int i = 0; i < domain.size(); i++) {
      Value at = domain.elementAt(i);
      if (!memo.holds(operator, known, left.apply(at, 0), right.apply(at, 0))) return truth(false);
    }
    return truth(true);
  }

  public static Value Filter(Value p, Value s, Value x) {
    Memo memo = ofThread.get();
    OpLambdaValue operator = (OpLambdaValue) p;
    HashMap<Long, Value> known = memo.resultsOf(operator);
    ValueVec left = new ValueVec();
    ValueVec all = ((SetEnumValue) s.toSetEnum().normalize()).elems;
    for (int i = 0; i < all.size(); i++) if (memo.holds(operator, known, all.elementAt(i), x)) left.addElement(all.elementAt(i));
    return new SetEnumValue(left, true);
  }

  public static Value Matching(Value s, Value fields) {
    RecordValue wanted = (RecordValue) fields;
    ValueVec found = new ValueVec();
    ValueVec all = ((SetEnumValue) s.toSetEnum().normalize()).elems;
    next: for (int i = 0; i < all.size(); i++) {
      for (int n = 0; n < wanted.names.length; n++) {
        if (!((RecordValue) all.elementAt(i)).select(new StringValue(wanted.names[n])).equals(wanted.values[n])) continue next;
      }
      found.addElement(all.elementAt(i));
    }
    return new SetEnumValue(found, true);
  }

  public static Value Difference(Value s, Value t) {
    Memo memo = ofThread.get();
    if (memo.minuend != s || memo.subtrahend != t) {
      memo.difference = ((SetEnumValue) s.toSetEnum()).diff(t);
      memo.minuend = s;
      memo.subtrahend = t;
    }
    return memo.difference;
  }

  private Value told(Value value) {
    int number = number(value);
    if (!told.get(number)) {
      told.set(number);
      ToolIO.out.println("#" + number + " " + value);
    }
    return IntValue.gen(number);
  }

  private Value[] told(Value[] all) {
    Value[] numbers = new Value[all.length];
    for (int i = 0; i < all.length; i++) numbers[i] = told(all[i]);
    return numbers;
  }

  /** Of a set, the numbers of its elements; of a record of records, those of its fields. */
  private Value parts(Value value) {
    value.normalize();
    if (value instanceof SetEnumValue) return new SetEnumValue(told(((SetEnumValue) value).elems.toArray()), false);
    if (value instanceof RecordValue) {
      RecordValue record = (RecordValue) value;
      if (record.values.length > 0 && record.values[0] instanceof RecordValue) return new RecordValue(record.names, told(record.values), true);
    }
    return told(value);
  }

  public static Value Numbered(Value v) {
    Memo memo = ofThread.get();
    Value[] variables = ((TupleValue) v).elems;
    Value[] numbers = new Value[variables.length];
    for (int i = 0; i < variables.length; i++) numbers[i] = memo.parts(variables[i]);
    return new TupleValue(numbers);
  }
}
