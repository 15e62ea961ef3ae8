package util;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** Replaces the class with which the pinned TLC reads states from disk. It has the members that this TLC calls. */
public final class BufferedDataInputStream extends DataInputStream implements IDataInputStream {
  public BufferedDataInputStream(InputStream source) {
    super(new BufferedInputStream(source));
  }

  public BufferedDataInputStream(File file) throws IOException {
    this(new FileInputStream(file));
  }

  public BufferedDataInputStream(String path) throws IOException {
    this(new File(path));
  }

  public boolean atEOF() throws IOException {
    in.mark(1);
    int next = in.read();
    in.reset();
    return next < 0;
  }

  /** TLC writes one byte for each letter, and its own method reads the bytes above 127 as negative numbers. */
  public String readString(int length) throws IOException {
    byte[] letters = new byte[length];
    readFully(letters);
    return new String(letters, StandardCharsets.ISO_8859_1);
  }
}
