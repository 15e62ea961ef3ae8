"""Shows the lost write of pysyncobj without Lockstep: real TCP on loopback, the real clock and default timeouts.

The only fault is a pause of the leader. The exit code is 1 if an acknowledged write is lost, and 0 otherwise.
The outcome depends on timing, so repeat the script if the first attempt loses nothing.

The snapshot has 1 MB, so that its chunks arrive separately.
"""

import os
import socket
import sys
import time

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated


class Store(SyncObj):
    def __init__(self, address, addresses):
        super().__init__(address, addresses, SyncObjConf(autoTick=False, bindAddress=address))
        self.data = {}
        self.ballast = os.urandom(1_000_000)  # A snapshot of this size does not arrive in one read.

    @replicated
    def put(self, key, value):
        self.data[key] = value


def free_address():
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return "%s:%d" % probe.getsockname()


def run(stores, seconds):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        for store in stores:
            store.doTick(0.01)


def elect(stores):
    while not any(store._isLeader() for store in stores):
        run(stores, 0.1)
    run(stores, 0.3)
    return next(store for store in stores if store._isLeader())


addresses = sorted(free_address() for _ in range(3))
stores = [Store(address, addresses) for address in addresses]
old = elect(stores)
others = [store for store in stores if store is not old]

# The leader appends a write, and is paused before it sends the entry.
answers = []
old.put("x", 1, callback=lambda _, reason: answers.append(reason))
old.doTick()

# A new leader commits other writes, and both servers compact their logs.
new = elect(others)
for key in "abc":
    new.put(key, 2)
run(others, 4)
for store in others:
    store.forceLogCompaction()
run(others, 1)

# The old leader continues, reconnects and catches up.
run(stores, 8)
acknowledged, stored = answers == [FAIL_REASON.SUCCESS], ["x" in store.data for store in stores]
print(f"x is acknowledged: {acknowledged}. The servers have:", *(store.data for store in stores))
sys.exit(1 if acknowledged and not any(stored) else 0)
