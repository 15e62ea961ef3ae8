package tlc2.tool.impl;

import java.net.URLDecoder;
import util.ToolIO;

/**
 * Runs the oracle for one module after another, and restores TLC's static state between them (Resident.java).
 * Its argument is the jar. A line with a directory, a module and the value for null begins a module, and "close" ends it.
 */
public final class ResidentOracle {
  public static void main(String[] args) {
    System.setOut(System.err);
    Questions questions = new Questions();
    questions.start();
    try {
      // These classes keep interned names, which must be part of the state that is restored.
      for (Class<?> type : new Class<?>[] { Evaluator.class, Naming.class }) Class.forName(type.getName());
      Object resident = Class.forName("Resident").getConstructor(String.class).newInstance(args[0]);
      for (;;) {
        String[] words = questions.lines.take().split(" ");
        for (int k = 0; k < words.length; k++) words[k] = URLDecoder.decode(words[k], "UTF-8");
        ToolIO.setUserDir(words[0]);
        Oracle.serve(questions, new String[] { words[1], words[1], words[2] }).join();
        resident.getClass().getMethod("putBack").invoke(resident);
      }
    } catch (Throwable error) {
      Oracle.crash(error);
    }
  }
}
