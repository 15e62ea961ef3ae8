package tlc2.value.impl;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import tlc2.TLCGlobals;
import tlc2.tool.EvalControl;
import tlc2.tool.TLCStateFun;

/**
 * Runs a main class on the pinned TLC with three faults mended: java tlc2.value.impl.Mend CLASS ARGUMENT...
 * Each fault can hide a violation. Two of TLC's classes are loaded with the methods below in the place of their own.
 * The jar stays as it is.
 */
public final class Mend {
  private static MethodHandle faultyToFcnRcd, faultyToTuple, faultyApply;

  // The first parameters are of type Value, because Java would otherwise load the two classes before main defines them.

  /** TLC's method uses up the EXCEPT clauses, which other functions share (tlaplus issue 1302). It gets copies. */
  static Value toFcnRcd(Value value) throws Throwable {
    FcnLambdaValue function = (FcnLambdaValue) value;
    if (function.fcnRcd != null) return function.fcnRcd;
    if (function.excepts == null) return (Value) faultyToFcnRcd.invokeExact(function);
    FcnLambdaValue copy = new FcnLambdaValue(function);
    copy.excepts = function.excepts.clone();
    for (int k = 0; k < copy.excepts.length; k++) {
      copy.excepts[k] = new ValueExcept(copy.excepts[k], copy.excepts[k].idx);
    }
    return function.fcnRcd = (FcnRcdValue) (Value) faultyToFcnRcd.invokeExact(copy);
  }

  /** TLC's method ignores the EXCEPT clauses (tlaplus issue 1145). It only decides whether this is a sequence. */
  static Value toTuple(Value value) throws Throwable {
    FcnLambdaValue function = (FcnLambdaValue) value;
    Value tuple = (Value) faultyToTuple.invokeExact(function);
    return tuple == null || function.excepts == null ? tuple : value.toFcnRcd().toTuple();
  }

  /**
   * SelectSeq and other operators in Java forget that they are inside ENABLED when they apply their operator argument
   * (tlaplus issue 725). Only ENABLED makes states of the class TLCStateFun.
   */
  static Value apply(Value value, Value[] args, int control) throws Throwable {
    OpLambdaValue operator = (OpLambdaValue) value;
    boolean isInEnabled = operator.state instanceof TLCStateFun || operator.pstate instanceof TLCStateFun;
    return (Value) faultyApply.invokeExact(operator, args, isInEnabled ? EvalControl.setEnabled(control) : control);
  }

  public static void main(String[] args) throws Throwable {
    MethodHandles.Lookup lookup = MethodHandles.lookup();
    MethodType converts = MethodType.methodType(Value.class);
    MethodType applies = MethodType.methodType(Value.class, Value[].class, int.class);
    Class<?> function = lookup.defineClass(redirected("FcnLambdaValue", converts, List.of("toFcnRcd", "toTuple")));
    Class<?> operator = lookup.defineClass(redirected("OpLambdaValue", applies, List.of("apply")));
    faultyToFcnRcd = lookup.findVirtual(function, "faulty$toFcnRcd", converts);
    faultyToTuple = lookup.findVirtual(function, "faulty$toTuple", converts);
    faultyApply = lookup.findVirtual(operator, "faulty$apply", applies);
    // version.ts reads this word.
    TLCGlobals.versionOfTLC += " (mended)";
    lookup.findStatic(Class.forName(args[0]), "main", MethodType.methodType(void.class, String[].class))
      .invokeExact(Arrays.copyOfRange(args, 1, args.length));
  }

  // The class file (The Java Virtual Machine Specification, chapter 4)

  private static final int UTF8 = 1, LONG = 5, DOUBLE = 6, CLASS = 7, METHODREF = 10, NAME_AND_TYPE = 12;
  /** The bytes of a constant other than UTF8, by its tag. */
  private static final int[] sizes = { 0, 0, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4 };
  private static final int PUBLIC_FINAL = 0x11, INVOKESTATIC = 0xb8, ARETURN = 0xb0;
  /** aload_0, aload_1 and iload_2: the instructions for `this` and for the parameters of `apply`. */
  private static final byte[] loads = { 0x2a, 0x2b, 0x1c };

  private final ByteArrayOutputStream newConstants = new ByteArrayOutputStream();
  private int count;

  /** The class with each of `methods` renamed to faulty$NAME, and a new method NAME that calls Mend.NAME(this, ...). */
  private static byte[] redirected(String className, MethodType type, List<String> methods) throws IOException {
    byte[] original;
    try (InputStream in = Mend.class.getResourceAsStream(className + ".class")) {
      original = in.readAllBytes();
    }
    ByteBuffer file = ByteBuffer.wrap(original).position(8);
    Mend pool = new Mend();
    String[] texts = new String[pool.count = file.getChar()];
    for (int k = 1; k < texts.length; k++) {
      int tag = file.get(), size = tag == UTF8 ? file.getChar() : sizes[tag];
      if (tag == UTF8) texts[k] = new String(original, file.position(), size, StandardCharsets.UTF_8);
      if (tag == LONG || tag == DOUBLE) k++;
      skip(file, size);
    }
    int poolEnd = file.position();
    skip(file, 6);
    skip(file, 2 * file.getChar());
    for (int fields = file.getChar(); fields > 0; fields--) skipMember(file);

    ByteArrayOutputStream newMethods = new ByteArrayOutputStream();
    int methodCount = file.getChar();
    file.putChar(file.position() - 2, (char) (methodCount + methods.size()));
    for (; methodCount > 0; methodCount--) {
      int at = file.position(), name = file.getChar(at + 2), descriptor = file.getChar(at + 4);
      skipMember(file);
      if (!methods.contains(texts[name]) || !texts[descriptor].equals(type.toMethodDescriptorString())) continue;
      file.putChar(at + 2, (char) pool.text("faulty$" + texts[name]));
      int withThis = pool.text(type.insertParameterTypes(0, Value.class).toMethodDescriptorString());
      int owner = pool.constant(CLASS, pool.text("tlc2/value/impl/Mend"));
      int target = pool.constant(METHODREF, owner, pool.constant(NAME_AND_TYPE, name, withThis));
      int slots = 1 + type.parameterCount(), length = slots + 4;
      writeShorts(newMethods, PUBLIC_FINAL, name, descriptor, 1);
      // The attribute Code: its size, the stack, the variables, the code, no handlers and no attributes.
      writeShorts(newMethods, pool.text("Code"), 0, 12 + length, slots, slots, 0, length);
      newMethods.write(loads, 0, slots);
      newMethods.write(INVOKESTATIC);
      writeShorts(newMethods, target);
      newMethods.write(ARETURN);
      writeShorts(newMethods, 0, 0);
    }
    file.putChar(8, (char) pool.count);

    ByteArrayOutputStream result = new ByteArrayOutputStream();
    result.write(original, 0, poolEnd);
    pool.newConstants.writeTo(result);
    result.write(original, poolEnd, file.position() - poolEnd);
    newMethods.writeTo(result);
    result.write(original, file.position(), file.remaining());
    return result.toByteArray();
  }

  private static void skip(ByteBuffer file, int bytes) {
    file.position(file.position() + bytes);
  }

  /** Skips a field or a method, with its attributes. */
  private static void skipMember(ByteBuffer file) {
    skip(file, 6);
    for (int attributes = file.getChar(); attributes > 0; attributes--) {
      skip(file, 2);
      skip(file, file.getInt());
    }
  }

  private static void writeShorts(ByteArrayOutputStream out, int... values) throws IOException {
    for (int value : values) new DataOutputStream(out).writeShort(value);
  }

  private int constant(int tag, int... parts) throws IOException {
    newConstants.write(tag);
    writeShorts(newConstants, parts);
    return count++;
  }

  private int text(String text) throws IOException {
    newConstants.write(UTF8);
    new DataOutputStream(newConstants).writeUTF(text);
    return count++;
  }
}
