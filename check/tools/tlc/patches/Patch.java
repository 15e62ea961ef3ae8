package lockstep;

/**
 * Marks a public static method as a patch of TLC, which Patcher.java applies. A patch has one of `replaces`, `adds` and
 * `in`. Each names a method as "Class.method", with the package if that differs from the patch's own.
 *
 * A patch takes the parameters of TLC's method, after TLC's object unless that method is static. To call the method that
 * it replaces, a patch declares `private static native faulty$METHOD` with its own signature.
 */
public @interface Patch {
  /** The issues or commits of tlaplus/tlaplus, as the table "Known faults" in docs/check/tlc.md names them, if any. */
  String[] fault();

  /** The patch takes the place of these methods. */
  String[] replaces() default {};

  /** The patch becomes these methods, which TLC's classes lack. */
  String[] adds() default {};

  /**
   * Within these methods, the patch takes the place of each call or read of `use`, and gets the same operands. If it has
   * further parameters, they get the object and the first parameters of the enclosing method.
   */
  String[] in() default {};

  /** The name of a method or a field. */
  String use() default "";

  /** Whether a current TLC lacks the fault. The patch may then depend on any detail of the pinned jar. */
  boolean pinnedOnly() default false;
}
