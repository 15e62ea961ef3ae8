// What is tried with both clients in Java. See ../Clients.slow.test.ts.
import static java.util.Arrays.asList;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

abstract class Trials {
  static final String release =
    "if redis.call(\"get\",KEYS[1]) == ARGV[1] then return redis.call(\"del\",KEYS[1]) else return 0 end";

  abstract void set(String key, String value);
  abstract String get(String key);
  abstract boolean setIfAbsent(String key, String value);
  abstract long remove(String... keys);
  abstract long evaluate(String script, String key, String value);
  abstract boolean pipeline(String... keys) throws Exception;
  abstract Object transaction(String... keys);
  /** Watches the key, lets it change, and writes it in a transaction; whether that was carried out. */
  abstract boolean watched(String key, Runnable change);
  abstract long add(String key, long n);
  abstract void setAll(Map<String, String> pairs);
  abstract List<String> getAll(String... keys);
  abstract Set<String> scan(String pattern);
  abstract void setFor(String key, String value, long seconds);
  abstract long left(String key);
  abstract boolean lock(String key, String token, long milliseconds);
  abstract void setInOtherDatabase(String key, String value);

  /** What came, and what should have come. */
  private record Both(Object got, Object expected) {}

  private static void check(String name, Callable<Both> work) {
    String said;
    try {
      Both both = work.call();
      said = both.got().equals(both.expected()) ? "ok" : both.got() + ", not " + both.expected();
    } catch (Exception error) {
      said = String.valueOf(error.getMessage()).split("\n")[0];
    }
    System.out.println(name + ": " + said);
  }

  private static String errorOf(Callable<Object> work) {
    try {
      return "no error, but " + work.call();
    } catch (Exception error) {
      return "error " + String.valueOf(error.getMessage()).split("\n")[0];
    }
  }

  void run(String mode) {
    if (mode.equals("stalled")) {
      check("a lock taken while no majority answers", () -> {
        boolean taken;
        try {
          taken = setIfAbsent("stalled " + ProcessHandle.current().pid(), "mine");
        } catch (Exception error) {
          return new Both("an error", "an error");
        }
        // If not, it may be ours.
        return new Both(taken, true);
      });
    } else {
      check("strings", () -> {
        set("k", "a value, ä");
        return new Both(asList(get("k"), remove("k", "none"), get("k")), asList("a value, ä", 1L, null));
      });
      check("SET NX", () -> new Both(asList(setIfAbsent("lock", "a"), setIfAbsent("lock", "b")), asList(true, false)));
      check("a lock is released by its holder", () ->
        new Both(asList(evaluate(release, "lock", "b"), evaluate(release, "lock", "a"), get("lock")), asList(0L, 1L, null)));
      check("a pipeline", () -> new Both(pipeline("p1", "p2", "p3"), true));
      check("a transaction takes effect at one moment", () ->
        new Both(asList(transaction("t1", "t2") != null, getAll("t1", "t2")), asList(true, asList("v", "v"))));
      check("a transaction is refused when a watched key has changed", () ->
        new Both(asList(watched("w", () -> {}), watched("w", () -> set("w", "another")), get("w")), asList(true, false, "another")));
      check("counters", () -> {
        remove("c");
        return new Both(asList(add("c", 1), add("c", 41), add("c", -2)), asList(1L, 42L, 40L));
      });
      check("several keys at once, and all of them", () -> {
        Map<String, String> pairs = new HashMap<>();
        for (int n = 0; n < 30; n++) pairs.put("several " + n, "" + n);
        setAll(pairs);
        return new Both(scan("several *"), pairs.keySet());
      });
      check("keys that end, and a lock with a time limit", () -> {
        remove("e", "limited");
        setFor("e", "v", 10_000);
        long left = left("e");
        List<Object> taken = asList(lock("limited", "a", 600_000), lock("limited", "b", 600_000), remove("limited"), lock("limited", "a", 300));
        while (!lock("limited", "c", 600_000)) Thread.sleep(50);
        return new Both(asList(left > 9_000 && left <= 10_000, taken), asList(true, asList(true, false, 1L, true)));
      });
      check("another database is refused, and nothing is written", () -> {
        String error = errorOf(() -> {
          setInOtherDatabase("elsewhere", "v");
          return null;
        });
        return new Both(asList(error.startsWith("error") ? "error" : error, get("elsewhere")), asList("error", null));
      });
      check("2,000 keys at once", () -> {
        set("m7", "v");
        return new Both(remove(IntStream.range(0, 2000).mapToObj(n -> "m" + n).toArray(String[]::new)), 1L);
      });
    }
    System.out.println("end");
  }
}
