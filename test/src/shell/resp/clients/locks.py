# Libraries of PyPI for locks and for limits of rates as they come, on redis-py. See Clients.slow.test.ts.
import sys
import redis

port = int(sys.argv[1])
client = redis.Redis(port=port)


def check(name, work):
    try:
        got = work()
    except Exception as error:
        got = f"{type(error).__name__} {error}".split("\n")[0]
    print(f"{name}: {'ok' if got is True else got}", flush=True)


def own():
    lock = client.lock("py", timeout=60)
    taken = lock.acquire(blocking=False) and lock.owned()
    lock.extend(40)
    longer = client.ttl("py")
    lock.reacquire()
    back = client.ttl("py")
    lock.release()
    return taken and longer > 60 >= back and client.get("py") is None


def redlock_py():
    from redlock import Redlock
    locks = Redlock([{"host": "127.0.0.1", "port": port}], retry_count=1)
    lock = locks.lock("redlock-py", 60_000)
    refused = not locks.lock("redlock-py", 60_000)
    locks.unlock(lock)
    return refused and client.get("redlock-py") is None


def pottery():
    from pottery import Redlock
    lock, other = Redlock(key="p", masters={client}, auto_release_time=60), Redlock(key="p", masters={client}, auto_release_time=60)
    taken = lock.acquire(blocking=False) and not other.acquire(blocking=False) and lock.locked() > 0
    lock.extend()
    lock.release()
    return taken and not lock.locked()


def limits():
    from limits import parse, storage, strategies
    limiter = strategies.FixedWindowRateLimiter(storage.RedisStorage(f"redis://127.0.0.1:{port}"))
    limit = parse("2/hour")
    return [limiter.hit(limit, "somebody") for _ in range(3)] == [True, True, False] and limiter.hit(limit, "somebody else")


def django_redis():
    from concurrent.futures import ThreadPoolExecutor
    from django.conf import settings
    settings.configure(CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": f"redis://127.0.0.1:{port}/0"}})
    from django.core.cache import cache
    cache.set("hits", 0, 600)
    with ThreadPoolExecutor(8) as pool:
        sums = sorted(pool.map(lambda _: cache.incr("hits"), range(40)))
    return sums == list(range(1, 41)) and cache.ttl("hits") > 0 and cache.incr("new", 2, ignore_key_check=True) == 2


check("redis-py, also extend and reacquire", own)
check("redlock-py", redlock_py)
check("pottery", pottery)
check("limits", limits)
check("django-redis", django_redis)
print("end")
