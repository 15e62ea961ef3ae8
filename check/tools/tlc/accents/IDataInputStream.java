package util;

import java.io.IOException;

/** A class on the boot class path cannot see the jar's interface of this name. */
public interface IDataInputStream {
  int readInt() throws IOException;

  String readString(int length) throws IOException;
}
