package lockstep;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.Arrays;
import tlc2.TLCGlobals;

/**
 * Runs a main class: java lockstep.Main CLASS ARGUMENT...
 * Java skips a missing or corrupt jar without a message. This class is in the jar of the patches, so TLC cannot run
 * without them.
 */
public final class Main {
  public static void main(String[] args) throws Throwable {
    // version.ts reads this word.
    if (Boolean.getBoolean("mend.pinned")) TLCGlobals.versionOfTLC += " (mended)";
    Method main = Class.forName(args[0]).getMethod("main", String[].class);
    // The class pcal.trans is not public.
    main.setAccessible(true);
    MethodHandles.lookup().unreflect(main).invokeExact(Arrays.copyOfRange(args, 1, args.length));
  }
}
