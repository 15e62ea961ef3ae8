// Lettuce as it comes. See ../Clients.slow.test.ts.
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

final class LettuceTrials extends Trials {
  final String port;
  final String options;
  final StatefulRedisConnection<String, String> connection;
  final RedisCommands<String, String> redis;

  LettuceTrials(String port, String options) {
    this.port = port;
    this.options = options;
    connection = RedisClient.create("redis://127.0.0.1:" + port + options).connect();
    redis = connection.sync();
  }

  void set(String key, String value) { redis.set(key, value); }
  String get(String key) { return redis.get(key); }
  boolean setIfAbsent(String key, String value) { return "OK".equals(redis.set(key, value, SetArgs.Builder.nx())); }
  long remove(String... keys) { return redis.del(keys); }
  long evaluate(String script, String key, String value) {
    return redis.<Long>eval(script, ScriptOutputType.INTEGER, new String[] { key }, value);
  }

  boolean pipeline(String... keys) throws Exception {
    List<RedisFuture<String>> all = new ArrayList<>();
    for (String key : keys) all.add(connection.async().set(key, "v"));
    for (RedisFuture<String> one : all) if (!one.get().equals("OK")) return false;
    return true;
  }

  Object transaction(String... keys) {
    redis.multi();
    for (String key : keys) redis.set(key, "v");
    return redis.exec();
  }

  boolean watched(String key, Runnable change) {
    RedisCommands<String, String> own = RedisClient.create("redis://127.0.0.1:" + port + options).connect().sync();
    own.watch(key);
    change.run();
    own.multi();
    own.set(key, "mine");
    return !own.exec().wasDiscarded();
  }

  long add(String key, long n) { return redis.incrby(key, n); }
  void setAll(Map<String, String> pairs) { redis.mset(pairs); }
  List<String> getAll(String... keys) { return redis.mget(keys).stream().map(one -> one.getValueOrElse(null)).toList(); }

  Set<String> scan(String pattern) {
    Set<String> found = new HashSet<>();
    ScanIterator.scan(redis, ScanArgs.Builder.matches(pattern)).forEachRemaining(found::add);
    return found;
  }

  void setFor(String key, String value, long seconds) { redis.setex(key, seconds, value); }
  long left(String key) { return redis.ttl(key); }
  boolean lock(String key, String token, long milliseconds) {
    return "OK".equals(redis.set(key, token, SetArgs.Builder.nx().px(milliseconds)));
  }

  void setInOtherDatabase(String key, String value) {
    RedisClient.create("redis://127.0.0.1:" + port + "/1" + options).connect().sync().set(key, value);
  }

  public static void main(String[] args) {
    // In trials of commands a busy machine may take its time.
    new LettuceTrials(args[0], args[1].equals("stalled") ? "" : "?timeout=1h").run(args[1]);
    System.exit(0);
  }
}
