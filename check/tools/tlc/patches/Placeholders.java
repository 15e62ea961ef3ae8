package lockstep;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Corrects the standard modules of every jar. TLC evaluates their operators in Java, but SANY takes an expression's level
 * from the definitions, which are placeholders. With `a*b == TRUE`, the product of two variables is a constant.
 */
final class Placeholders {
  static final List<String> MODULES = List.of("Naturals", "Randomization", "TLC");

  /** The operators whose value depends on a parameter that the placeholder omits. */
  private static final Pattern HEAD =
    Pattern.compile("^(?:(\\w+) *\\* *(\\w+)|(?:RandomSubset|RandomSetOfSubsets|TLCGet)\\((.*?)\\)) *==", Pattern.MULTILINE);

  /** Each of these definitions begins to mention all its parameters, and keeps its value and its lines. */
  static String corrected(String module) {
    return HEAD.matcher(module).replaceAll(head -> {
      String parameters = head.group(3) != null ? "$3" : "$1, $2";
      return "$0 IF <<" + parameters + ">> = <<>> THEN {} ELSE";
    });
  }
}
