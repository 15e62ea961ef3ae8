"""Runs the unmodified pysyncobj 0.3.17 under `lockstep drive`. See docs/check/findings.md.

The library keeps its own journal and dump files, and its default timeouts. The adapter replaces the clock, the random
numbers and the TCP transport. A restart is the end of a process, not a power failure: every write survives.

Messages travel on ordered connections. Snapshot chunks are `append_entries` messages with the leader's commit index.
If that handler returns early unless the snapshot is complete, the saved run violates no rule.
"""

import itertools
import json
import pickle
import random
import sys
import tempfile
import traceback

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated, syncobj
from pysyncobj.node import Node
from pysyncobj.transport import Transport

TRAITS = {"electionTimeoutMs": 1400, "heartbeatMs": 100, "transport": "connections", "restart": True, "compact": True}


def describe(message):
    kind = message["type"]
    if kind == "append_entries":
        head = "append_entries term {term} commit {commit_index}".format(**message)
        if "entries" in message:
            return f"{head} prev {message['prevLogIdx']}/{message['prevLogTerm']} +{len(message['entries'])}"
        if not message["serialized"]:
            return f"{head}, snapshot not ready"
        return f"{head}, {'last' if message['serialized'][2] else 'first'} chunk of a snapshot"
    if kind == "next_node_idx":
        return f"next_node_idx {message[kind]}, {'success' if message['success'] else 'failure'}"
    return " ".join([kind] + [f"{key} {value}" for key, value in message.items() if key not in ("type", "command")])


def value_of(command):
    """A command is a type byte, which is 0 for a replicated call, and the pickled (method, arguments)."""
    return pickle.loads(command[1:])[1][0] if command[0] == 0 else None


class Link(Transport):
    def __init__(self, cluster, server):
        super().__init__(None, None, None)
        self.cluster, self.server = cluster, server

    def send(self, node, message):
        number = next(self.cluster.numbers)
        self.cluster.messages[number] = (self.server, pickle.dumps(message))
        self.cluster.reply["sent"].append({"id": number, "to": node.id, "text": describe(message)})
        return True


class Replica(SyncObj):
    def __init__(self, cluster, server):
        # The library leaves these attributes out of its snapshots, because they are set before its constructor runs.
        self.cluster, self.link = cluster, Link(cluster, server)
        path = f"{cluster.directory.name}/{server}"
        conf = SyncObjConf(autoTick=False, useFork=False, journalFile=f"{path}.journal", fullDumpFile=f"{path}.dump")
        super().__init__(Node(server), [Node(peer) for peer in cluster.clocks], conf, transport=self.link)
        for peer in self.otherNodes:
            self.link._onNodeConnected(peer)

    @replicated
    def write(self, value):
        self.cluster.reply["applied"].append([self.raftLastApplied + 1, value])

    def state(self):
        # The journal's first entry is a placeholder at index 1, or an entry that the snapshot covers.
        (_, index, term), *entries = self._SyncObj__raftLog[:]
        return {
            "term": self.raftCurrentTerm,
            "vote": self._SyncObj__votedForNodeId,
            "leader": self._isLeader(),
            # The library saves its commit index once a second, so a snapshot may be ahead of it after a restart.
            "commit": max(self.raftCommitIndex, index),
            "snapshot": [index, term],
            "log": [[term, value_of(command)] for command, _, term in entries],
        }


class Cluster:
    def __init__(self, servers, seed):
        self.directory = tempfile.TemporaryDirectory(prefix="pysyncobj-")
        self.clocks = {server: 0.0 for server in range(1, servers + 1)}
        self.randoms = {server: random.Random(f"{seed}/{server}") for server in self.clocks}
        self.replicas, self.messages, self.numbers, self.reply = {}, {}, itertools.count(1), {}

    def close(self):
        for replica in self.replicas.values():
            replica.destroy()
        self.directory.cleanup()

    def step(self, request):
        op, server = request["op"], request["server"]
        self.reply = {"sent": [], "applied": [], "acked": []}
        syncobj.monotonicTime, syncobj.random = lambda: self.clocks[server], self.randoms[server]
        if op == "start":
            if server in self.replicas:
                self.replicas[server].destroy()  # This closes the files, and saves nothing.
            self.replicas[server] = Replica(self, server)
        replica = self.replicas[server]
        if op == "tick":
            self.clocks[server] += request["ms"] / 1000 + 1e-6  # A timer fires only after its deadline.
        elif op == "deliver":
            sender, data = self.messages.pop(request["id"])
            replica.link._onMessageReceived(Node(sender), pickle.loads(data))
        elif op == "lose":
            del self.messages[request["id"]]
        elif op == "cut":
            replica.link._onNodeDisconnected(Node(request["peer"]))
            replica.link._onNodeConnected(Node(request["peer"]))
        elif op == "propose":
            replica.write(request["value"], callback=lambda _, reason: self.answer(request["value"], reason))
        elif op == "compact":
            replica.forceLogCompaction()
            replica.doTick()  # This tick writes the dump, and the next one shortens the journal.
        if op not in ("lose", "cut"):
            replica.doTick()
        return {"state": replica.state(), **self.reply}

    def answer(self, value, reason):
        if reason == FAIL_REASON.SUCCESS:
            self.reply["acked"].append(value)


def main():
    cluster = Cluster(0, 0)
    for line in sys.stdin:
        request = json.loads(line)
        if request["op"] == "reset":
            cluster.close()
            cluster, reply = Cluster(request["servers"], request["seed"]), {"traits": TRAITS}
        else:
            try:
                reply = cluster.step(request)
            except Exception as error:
                traceback.print_exc()
                reply = {"error": repr(error)}
        print(json.dumps(reply), flush=True)
    cluster.close()


main()
