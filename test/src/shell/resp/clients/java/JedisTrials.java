// Jedis as it comes. See ../Clients.slow.test.ts.
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import redis.clients.jedis.AbstractTransaction;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.Response;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.resps.ScanResult;

final class JedisTrials extends Trials {
  final int port;
  /** Milliseconds; 0: for ever. */
  final int patience;
  final Jedis jedis;

  JedisTrials(int port, int patience) {
    this.port = port;
    this.patience = patience;
    jedis = new Jedis("127.0.0.1", port, patience);
  }

  void set(String key, String value) { jedis.set(key, value); }
  String get(String key) { return jedis.get(key); }
  boolean setIfAbsent(String key, String value) { return "OK".equals(jedis.set(key, value, SetParams.setParams().nx())); }
  long remove(String... keys) { return jedis.del(keys); }
  long evaluate(String script, String key, String value) { return (Long) jedis.eval(script, 1, key, value); }

  boolean pipeline(String... keys) {
    Pipeline pipeline = jedis.pipelined();
    Response<String> last = null;
    for (String key : keys) last = pipeline.set(key, "v");
    pipeline.sync();
    return last.get().equals("OK");
  }

  Object transaction(String... keys) {
    try (AbstractTransaction transaction = jedis.multi()) {
      for (String key : keys) transaction.set(key, "v");
      return transaction.exec();
    }
  }

  boolean watched(String key, Runnable change) {
    try (Jedis own = new Jedis("127.0.0.1", port, patience)) {
      own.watch(key);
      change.run();
      AbstractTransaction transaction = own.multi();
      transaction.set(key, "mine");
      return transaction.exec() != null;
    }
  }

  long add(String key, long n) { return jedis.incrBy(key, n); }
  void setAll(Map<String, String> pairs) {
    jedis.mset(pairs.entrySet().stream().flatMap(pair -> Stream.of(pair.getKey(), pair.getValue())).toArray(String[]::new));
  }
  List<String> getAll(String... keys) { return jedis.mget(keys); }

  Set<String> scan(String pattern) {
    Set<String> found = new HashSet<>();
    String cursor = "0";
    do {
      ScanResult<String> some = jedis.scan(cursor, new ScanParams().match(pattern));
      found.addAll(some.getResult());
      cursor = some.getCursor();
    } while (!cursor.equals("0"));
    return found;
  }

  void setFor(String key, String value, long seconds) { jedis.setex(key, seconds, value); }
  long left(String key) { return jedis.ttl(key); }
  boolean lock(String key, String token, long milliseconds) {
    return "OK".equals(jedis.set(key, token, SetParams.setParams().nx().px(milliseconds)));
  }

  void setInOtherDatabase(String key, String value) {
    try (Jedis other = new Jedis("127.0.0.1", port, patience)) {
      other.select(1);
      other.set(key, value);
    }
  }

  public static void main(String[] args) {
    // In trials of commands a busy machine may take its time.
    new JedisTrials(Integer.parseInt(args[0]), args[1].equals("stalled") ? Protocol.DEFAULT_TIMEOUT : 0).run(args[1]);
    System.exit(0);
  }
}
