package tlc2.tool.impl;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Reads the questions on a thread of its own, so that the process ends with its input even in the middle of an
 * evaluation. The input ends when the parent process does.
 */
final class Questions extends Thread {
  final LinkedBlockingQueue<String> lines = new LinkedBlockingQueue<>();

  @Override public void run() {
    try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      for (String line; (line = in.readLine()) != null;) lines.add(line);
    } catch (IOException parentIsGone) {
      // The same as the end of the input.
    } finally {
      exit();
    }
  }

  /** Ends the process, and removes the temporary directory that the parent made for it. */
  static void exit() {
    String directory = System.getProperty("oracle.temporary");
    if (directory != null) remove(new File(directory));
    Runtime.getRuntime().halt(0);
  }

  private static void remove(File file) {
    // A file, or a link, is deleted at once; only a real directory with entries is entered.
    if (file.delete()) return;
    File[] entries = file.listFiles();
    if (entries != null) for (File entry : entries) remove(entry);
    file.delete();
  }
}
