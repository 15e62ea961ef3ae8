# Runs a page's program for LOCKSTEP.LOCK with redis-py, and prints what it did. See manualLock.slow.test.ts.
import json
import sys
import uuid

import redis

port: int = int(sys.argv[1])
program, disturbance = sys.argv[2:4]
client, other = (redis.Redis(port=port, socket_timeout=None) for _ in range(2))
other.delete("pages", "report")
attempts: int = 0
multi = redis.client.Pipeline.multi


def disturbed_multi(pipe: redis.client.Pipeline) -> None:
    """Another connection acts between the program's comparison and its first two EXECs."""
    global attempts
    attempts += 1
    token = other.get("report")
    if disturbance == "renewal" and attempts <= 2:
        assert other.execute_command("SET", "report", token, "IFEQ", token, "PX", 600_000)
    if disturbance == "next holder":
        other.delete("report")
        other.execute_command("LOCKSTEP.LOCK", "report", 600_000)
    multi(pipe)


redis.client.Pipeline.multi = disturbed_multi
if disturbance == "holder":
    other.execute_command("LOCKSTEP.LOCK", "report", 600_000)
error: str | None = None
try:
    exec(program, {"client": client, "uuid": uuid})
except Exception as raised:
    error = str(raised)
print(json.dumps({"error": error, "attempts": attempts, "written": other.get("pages") == b"8", "held": other.exists("report") == 1}))
