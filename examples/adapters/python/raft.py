"""A small Raft after Figure 2 of the paper, without snapshots. It stands in for your implementation."""

from dataclasses import dataclass, field

# The bugs that can be injected. Search for a name to see its line.
BUGS = ("unsaved-vote", "figure-8")

HEARTBEAT_MS = 50
ELECTION_TIMEOUT_MS = (150, 300)


@dataclass
class Disk:
    """The state that survives a crash. An entry is (term, value), and entry i is log[i - 1]."""

    term: int = 0
    vote: "int | None" = None
    log: list = field(default_factory=list)


class Raft:
    """One server. `host` has the methods send, apply and acknowledge, and the random numbers."""

    def __init__(self, me, peers, disk, host, bug=None):
        self.me, self.peers, self.disk, self.host, self.bug = me, peers, disk, host, bug
        self.role, self.commit = "follower", 0
        self.votes, self.next, self.match = set(), {}, {}
        self.waiting = set()  # The values whose clients wait for this server's reply.
        if bug == "unsaved-vote":
            disk.vote = None
        self.reset_election_timer()

    def tick(self, ms):
        self.timer_ms -= ms
        if self.timer_ms <= 0 and self.role == "leader":
            self.broadcast()
        elif self.timer_ms <= 0:
            self.campaign()

    def propose(self, value):
        if self.role == "leader":
            self.disk.log.append((self.disk.term, value))
            self.waiting.add(value)
            self.broadcast()

    def receive(self, sender, kind, term, fields):
        if term > self.disk.term:
            if self.role == "leader":
                self.reset_election_timer()
            self.role, self.disk.term, self.disk.vote = "follower", term, None
        if term == self.disk.term:
            getattr(self, f"on_{kind}")(sender, **fields)
        elif kind in ("request_vote", "append"):
            self.send(sender, "stale")

    def on_stale(self, sender):
        """Does nothing: this message carries only a term."""

    # Elections

    def reset_election_timer(self):
        self.timer_ms = self.host.random.randint(*ELECTION_TIMEOUT_MS)

    def campaign(self):
        self.role, self.votes = "candidate", set()
        self.disk.term, self.disk.vote = self.disk.term + 1, self.me
        self.reset_election_timer()
        last = len(self.disk.log)
        for peer in self.peers:
            self.send(peer, "request_vote", last=last, last_term=self.term_at(last))
        self.on_vote(self.me)

    def on_request_vote(self, candidate, last, last_term):
        own = len(self.disk.log)
        if self.disk.vote in (None, candidate) and (last_term, last) >= (self.term_at(own), own):
            self.disk.vote = candidate
            self.reset_election_timer()
            self.send(candidate, "vote")

    def on_vote(self, voter):
        self.votes.add(voter)
        if self.role == "candidate" and self.is_majority(len(self.votes)):
            self.role = "leader"
            self.next = {peer: len(self.disk.log) + 1 for peer in self.peers}
            self.match = {peer: 0 for peer in self.peers}
            self.broadcast()

    # Replication

    def broadcast(self):
        self.timer_ms = HEARTBEAT_MS
        for peer in self.peers:
            self.replicate(peer)

    def replicate(self, peer):
        prev = self.next[peer] - 1
        entries = self.disk.log[prev:]
        self.send(peer, "append", prev=prev, prev_term=self.term_at(prev), entries=entries, commit=self.commit)

    def on_append(self, leader, prev, prev_term, entries, commit):
        self.role = "follower"
        self.reset_election_timer()
        if self.term_at(prev) != prev_term:
            self.send(leader, "rejected", retry=self.commit + 1)
            return
        for index, entry in enumerate(entries, prev + 1):
            if self.term_at(index) != entry[0]:
                self.disk.log[index - 1 :] = [entry]
        self.commit_up_to(min(commit, prev + len(entries)))
        self.send(leader, "appended", match=prev + len(entries))

    def on_rejected(self, peer, retry):
        if self.role == "leader" and self.match[peer] < retry < self.next[peer]:
            self.next[peer] = retry
            self.replicate(peer)

    def on_appended(self, peer, match):
        if self.role != "leader" or match <= self.match[peer]:
            return
        self.match[peer], self.next[peer] = match, match + 1
        copies = 1 + sum(stored >= match for stored in self.match.values())
        if self.is_majority(copies) and (self.term_at(match) == self.disk.term or self.bug == "figure-8"):
            self.commit_up_to(match)

    def commit_up_to(self, index):
        while self.commit < index:
            _, value = self.disk.log[self.commit]
            self.commit += 1
            self.host.apply(self.commit, value)
            if value in self.waiting:
                self.waiting.remove(value)
                self.host.acknowledge(value)

    def term_at(self, index):
        if index > len(self.disk.log):
            return None
        return self.disk.log[index - 1][0] if index > 0 else 0

    def is_majority(self, count):
        return 2 * count > len(self.peers) + 1

    def send(self, to, kind, **fields):
        self.host.send(to, (self.me, kind, self.disk.term, fields))
