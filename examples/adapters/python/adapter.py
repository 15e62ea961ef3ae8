"""An adapter for `lockstep drive`: it holds all servers and their messages, and performs one request at a time.

    lockstep drive -- python3 adapter.py [--bug unsaved-vote | figure-8]

To drive your own Raft, change TRAITS, `describe`, `state_of` and the calls in `Cluster.perform`.
"""

import argparse
import itertools
import json
import random
import sys
import traceback

from raft import BUGS, ELECTION_TIMEOUT_MS, HEARTBEAT_MS, Disk, Raft

TRAITS = {
    "electionTimeoutMs": ELECTION_TIMEOUT_MS[1],
    "heartbeatMs": HEARTBEAT_MS,
    "transport": "datagrams",
    "restart": True,
    "compact": False,
}


def describe(message):
    """The text of a message in the report of a finding."""
    _, kind, term, fields = message
    details = [f"+{len(value)}" if name == "entries" else f"{name} {value}" for name, value in fields.items()]
    return " ".join([f"{kind} term {term}", *details])


def state_of(server):
    """With compaction, add "snapshot": [index, term], and give only the entries after it."""
    disk = server.disk
    leader = server.role == "leader"
    return {"term": disk.term, "vote": disk.vote, "leader": leader, "commit": server.commit, "log": disk.log}


class Cluster:
    """The servers, disks and messages of one run."""

    def __init__(self, size, seed, bug):
        self.bug = bug
        # A run replays only if all randomness comes from the seed. Do not depend on the order of a set of strings.
        self.random = random.Random(seed)
        self.disks = {number: Disk() for number in range(1, size + 1)}
        self.servers, self.in_flight, self.ids, self.effects = {}, {}, itertools.count(1), {}

    def step(self, request):
        self.effects = {"sent": [], "applied": [], "acked": []}
        try:
            self.perform(request["op"], request["server"], request)
        except Exception as error:
            traceback.print_exc()
            return {"error": repr(error)}
        return {"state": state_of(self.servers[request["server"]]), **self.effects}

    def perform(self, op, number, request):
        if op == "start":  # A server is built from its disk alone, so a second start is a crash and a restart.
            peers = [peer for peer in self.disks if peer != number]
            self.servers[number] = Raft(number, peers, self.disks[number], self, self.bug)
        elif op == "tick":
            self.servers[number].tick(request["ms"])
        elif op == "deliver":
            message = self.in_flight[request["id"]] if request.get("keep") else self.in_flight.pop(request["id"])
            self.servers[number].receive(*message)
        elif op == "lose":
            del self.in_flight[request["id"]]
        elif op == "propose":
            self.servers[number].propose(request["value"])

    # The servers call these methods.

    def send(self, to, message):
        number = next(self.ids)
        self.in_flight[number] = message
        self.effects["sent"].append({"id": number, "to": to, "text": describe(message)})

    def apply(self, index, value):
        self.effects["applied"].append([index, value])

    def acknowledge(self, value):
        self.effects["acked"].append(value)


def main():
    parser = argparse.ArgumentParser(description="An adapter for lockstep drive, around a small Raft")
    parser.add_argument("--bug", choices=BUGS, help="the bug to inject")
    bug = parser.parse_args().bug
    replies, sys.stdout = sys.stdout, sys.stderr  # Output of `print` in your Raft must not mix with the replies.
    for line in sys.stdin:
        request = json.loads(line)
        if request["op"] == "reset":
            cluster = Cluster(request["servers"], request["seed"], bug)
            reply = {"traits": TRAITS}
        else:
            reply = cluster.step(request)
        print(json.dumps(reply), file=replies, flush=True)


if __name__ == "__main__":
    main()
