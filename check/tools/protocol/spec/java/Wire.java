package tlc2.tool.impl;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The oracle's output, which replies.ts reads: records of 32-bit integers in the machine's byte order. A record is its
 * kind, the count of the integers that follow, and those integers. Text is one integer for each UTF-16 unit.
 */
final class Wire {
  /** Values. Each record defines the next number; a composite value lists the numbers of its parts. */
  static final int INTEGER = 0, BOOLEAN = 1, NAME = 2, STRING = 3, MODEL_VALUE = 4, NIL = 5;
  static final int SEQUENCE = 6, SET = 7, RECORD = 8, FUNCTION = 9, STATE = 10;
  /** Parts of a reply, which END or FAILURE concludes. */
  static final int EDGES = 11, TEXT = 12, END = 13, FAILURE = 14;
  /** The output of Print and PrintT. */
  static final int PRINTED = 15;

  private static final FileOutputStream out = new FileOutputStream(FileDescriptor.out);
  private static int[] pending = new int[1 << 14];
  private static int size;

  private static void begin(int kind, int count) {
    if (size + count + 2 > pending.length) pending = Arrays.copyOf(pending, 2 * (size + count + 2));
    pending[size++] = kind;
    pending[size++] = count;
  }

  static void send(int kind, int[] items, int from, int to) {
    begin(kind, to - from);
    System.arraycopy(items, from, pending, size, to - from);
    size += to - from;
  }

  static void send(int kind, String text) {
    begin(kind, text.length());
    for (int k = 0; k < text.length(); k++) pending[size++] = text.charAt(k);
  }

  static void flush() {
    ByteBuffer bytes = ByteBuffer.allocate(4 * size).order(ByteOrder.nativeOrder());
    bytes.asIntBuffer().put(pending, 0, size);
    size = 0;
    try {
      out.write(bytes.array());
    } catch (IOException parentIsGone) {
      Questions.exit();
    }
  }
}
