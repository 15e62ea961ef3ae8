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

/**
 * Runs a main class on the pinned TLC with two faults mended: java tlc2.value.impl.Mend CLASS ARGUMENT...
 * Both faults lose an EXCEPT of a function that TLC has not enumerated yet (FcnLambdaValue), and can hide a violation.
 * That class is loaded with the two methods below in the place of its own. The jar stays as it is.
 */
public final class Mend {
  private static final List<String> methods = List.of("toFcnRcd", "toTuple");
  private static MethodHandle faultyToFcnRcd, faultyToTuple;

  // The parameters are of type Value, because Java would otherwise load FcnLambdaValue before main defines it.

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

  public static void main(String[] args) throws Throwable {
    MethodHandles.Lookup lookup = MethodHandles.lookup();
    try (InputStream original = Mend.class.getResourceAsStream("FcnLambdaValue.class")) {
      Class<?> function = lookup.defineClass(redirected(original.readAllBytes()));
      faultyToFcnRcd = lookup.findVirtual(function, "faulty$toFcnRcd", MethodType.methodType(Value.class));
      faultyToTuple = lookup.findVirtual(function, "faulty$toTuple", MethodType.methodType(Value.class));
    }
    // version.ts reads this word.
    TLCGlobals.versionOfTLC += " (mended)";
    lookup.findStatic(Class.forName(args[0]), "main", MethodType.methodType(void.class, String[].class))
      .invokeExact(Arrays.copyOfRange(args, 1, args.length));
  }

  // The class file (The Java Virtual Machine Specification, chapter 4)

  private static final int UTF8 = 1, LONG = 5, DOUBLE = 6, CLASS = 7, METHODREF = 10, NAME_AND_TYPE = 12;
  /** The bytes of a constant other than UTF8, by its tag. */
  private static final int[] sizes = { 0, 0, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4 };
  private static final int PUBLIC_FINAL = 0x11, ALOAD_0 = 0x2a, INVOKESTATIC = 0xb8, ARETURN = 0xb0;

  private final ByteArrayOutputStream newConstants = new ByteArrayOutputStream();
  private int count;

  /** The class with each of `methods` renamed to faulty$NAME, and a new method NAME that calls Mend.NAME(this). */
  private static byte[] redirected(byte[] original) throws IOException {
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
      int at = file.position(), name = file.getChar(at + 2);
      skipMember(file);
      if (!methods.contains(texts[name])) continue;
      file.putChar(at + 2, (char) pool.text("faulty$" + texts[name]));
      int type = pool.text("(Ltlc2/value/impl/Value;)Ltlc2/value/impl/Value;");
      int owner = pool.constant(CLASS, pool.text("tlc2/value/impl/Mend"));
      int target = pool.constant(METHODREF, owner, pool.constant(NAME_AND_TYPE, name, type));
      // One attribute, Code, of 17 bytes: a stack of 1, 1 variable, 5 bytes of code, no handlers and no attributes.
      writeShorts(newMethods, PUBLIC_FINAL, name, file.getChar(at + 4), 1, pool.text("Code"), 0, 17, 1, 1, 0, 5);
      writeShorts(newMethods, ALOAD_0 << 8 | INVOKESTATIC, target);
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
