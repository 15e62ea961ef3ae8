# redis-py as it comes. See Clients.slow.test.ts.
import os
import sys
import time
import redis

port, mode = int(sys.argv[1]), sys.argv[2]
# In trials of commands a busy machine may take its time.
patience = {} if mode == "stalled" else {"socket_timeout": None, "socket_connect_timeout": None}
client = redis.Redis(port=port, decode_responses=True, **patience)


def check(name, work):
    """`work` gives what came, and what should have come."""
    try:
        got, expected = work()
        said = "ok" if got == expected else f"{got}, not {expected}"
    except Exception as error:
        said = f"{type(error).__name__} {error}".split("\n")[0]
    print(f"{name}: {said}", flush=True)


def error_of(work):
    try:
        return f"no error, but {work()}"
    except redis.RedisError as error:
        return f"error {error}".split("\n")[0]


def stalled():
    try:
        # If not, it may be ours.
        return bool(client.set(f"stalled {os.getpid()}", "mine", nx=True)), True
    except redis.RedisError:
        return "an error", "an error"


def strings():
    client.set("k", "a value, ä")
    return [client.get("k"), client.delete("k", "none"), client.get("k")], ["a value, ä", 1, None]


def locks():
    lock = client.lock("lock")
    taken = [lock.acquire(blocking=False), client.lock("lock").acquire(blocking=False)]
    lock.release()
    return [*taken, client.get("lock")], [True, False, None]


def pipeline():
    with client.pipeline(transaction=False) as all:
        return all.set("p1", "v").set("p2", "v").get("p1").execute(), [True, True, "v"]


def transaction():
    with client.pipeline() as all:
        return [all.set("t1", "v").set("t2", "w").execute(), client.mget("t1", "t2")], [[True, True], ["v", "w"]]


def watched(change):
    with client.pipeline() as all:
        all.watch("w")
        change()
        all.multi()
        all.set("w", "mine")
        try:
            all.execute()
            return True
        except redis.WatchError:
            return False


def counters():
    client.delete("c")
    return [client.incr("c"), client.incrby("c", 41), client.decr("c", 2), client.incrbyfloat("c", 0.5)], [1, 42, 40, 40.5]


def several():
    pairs = {f"several {n}": str(n) for n in range(30)}
    return [client.mset(pairs), client.mget(pairs), sorted(client.scan_iter("several *"))], [True, list(pairs.values()), sorted(pairs)]


def ends():
    client.delete("e", "limited")
    client.set("e", "v", ex=10_000)
    left = client.ttl("e")
    first, second = client.lock("limited", timeout=600), client.lock("limited", timeout=600)
    taken = [first.acquire(blocking=False), second.acquire(blocking=False)]
    first.release()
    # Waits until the first one ends.
    taken += [client.lock("limited", timeout=0.3).acquire(blocking=False), second.acquire()]
    second.release()
    return [9_000 < left <= 10_000 or left, taken, client.get("limited")], [True, [True, False, True, True], None]


def token():
    client.delete("x", "report")
    client.set("x", "v")
    changed = [client.expire("x", 10_000, nx=True), client.expire("x", 5_000, gt=True), client.expire("x", 5_000, lt=True)]
    left = client.expiretime("x") - time.time()
    lock = lambda: client.execute_command("LOCKSTEP.LOCK", "report", 600_000)
    first, other = lock(), lock()
    with client.pipeline() as all:
        all.watch("report")
        held = int(all.get("report")) == first
        all.multi()
        all.set("pages", 8)
        written = all.execute() == [True]
    released = client.execute_command("DELEX", "report", "IFEQ", first)
    return (
        [[int(one) for one in changed], 0 < left <= 5_001 or left, first > 0, other, held, written, released, lock() > first],
        [[1, 0, 1], True, True, None, True, True, 1, True],
    )


def database():
    error = error_of(lambda: redis.Redis(port=port, db=1, **patience).set("elsewhere", "v"))
    return [error.startswith("error") or error, client.get("elsewhere")], [True, None]


def many():
    client.set("m7", "v")
    return client.delete(*[f"m{n}" for n in range(2000)]), 1


if mode == "stalled":
    check("a lock taken while no majority answers", stalled)
else:
    check("strings", strings)
    check("SET NX", lambda: ([client.set("n", "a", nx=True), client.set("n", "b", nx=True), client.delete("n")], [True, None, 1]))
    check("a lock is released by its holder", locks)
    check("a pipeline", pipeline)
    check("a transaction takes effect at one moment", transaction)
    check(
        "a transaction is refused when a watched key has changed",
        lambda: ([watched(lambda: None), watched(lambda: client.set("w", "another")), client.get("w")], [True, False, "another"]),
    )
    check("counters", counters)
    check("several keys at once, and all of them", several)
    check("keys that end, and a lock with a time limit", ends)
    check("ends on conditions, and a lock with a token", token)
    check("another database is refused, and nothing is written", database)
    check("2,000 keys at once", many)
print("end")
