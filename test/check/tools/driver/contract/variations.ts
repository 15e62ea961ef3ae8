/** Correct variations of the solution `other`. Each pair of texts is an edit of `raft.ts`. */
export const variations: ReadonlyArray<readonly [name: string, ...edits: ReadonlyArray<string>]> = [
  ["no change"],
  [
    "CheckQuorum",
    "  private base",
    "  private heard = new Set<number>()\n  private sinceCheck = 0\n  private sinceLeader = 1e9\n  private base",
    '    if (this.role === "leader") {\n',
    '    this.sinceLeader += ms\n    if (this.role === "leader") {\n      if ((this.sinceCheck += ms) >= 300) {\n        if (2 * this.heard.size < this.peers.length) return void (this.role = "follower", this.rearm())\n        this.sinceCheck = 0\n        this.heard.clear()\n      }\n',
    "    if (m.term > this.term)",
    '    if (m.type === "RequestVote" && (this.role === "leader" || this.sinceLeader < 150)) return\n    if (m.term === this.term) this.heard.add(m.from)\n    if (m.term > this.term)',
    "    const [prev, term]",
    "    this.sinceLeader = 0\n    const [prev, term]",
    '    this.role = "leader"\n',
    '    this.role = "leader"\n    this.sinceCheck = 0\n    this.heard.clear()\n'
  ],
  [
    "pipelining",
    "const entries = this.log.slice(prev - this.snapshot[0])",
    "const entries = this.log.slice(prev - this.snapshot[0])\n    progress.next += entries.length"
  ],
  [
    "backing up by one",
    "Math.max(progress.match + 1, Math.min(m.next, progress.next))",
    "Math.max(progress.match + 1, progress.next - 1)"
  ],
  [
    "backing up by terms",
    '      return this.post(m.from, { type: "Rejected", next: Math.min(prev, this.end() + 1) })',
    '      let next = Math.min(prev, this.end() + 1)\n      while (next - 1 > this.commit && this.termOf(next - 1) === this.termOf(prev)) next--\n      return this.post(m.from, { type: "Rejected", next })'
  ],
  ["a retry only with the next heartbeat", "    this.sendTo(m.from)\n", ""],
  [
    "batches of one entry",
    "const entries = this.log.slice(prev - this.snapshot[0])",
    "const entries = this.log.slice(prev - this.snapshot[0]).slice(0, 1)"
  ],
  [
    "pipelined batches of two entries",
    "const entries = this.log.slice(prev - this.snapshot[0])",
    "const entries = this.log.slice(prev - this.snapshot[0]).slice(0, 2)\n    progress.next += entries.length"
  ],
  ["a no-op", "    this.beat()\n  }", "    this.log.push([this.term, null])\n    this.beat()\n  }"],
  [
    "a no-op that is not applied",
    "    this.beat()\n  }",
    "    this.log.push([this.term, null])\n    this.beat()\n  }",
    "this.host.apply(",
    "if (value !== null) this.host.apply("
  ],
  ["a reset at a higher term", '    this.role = "follower"\n  }', '    this.role = "follower"\n    this.rearm()\n  }'],
  [
    "no reply to a stale request",
    "    if (m.term > this.term)",
    "    if (m.term < this.term) return\n    if (m.term > this.term)"
  ],
  [
    "no reply to a refused candidate",
    '    this.post(m.from, { type: "Vote"',
    '    if (granted) this.post(m.from, { type: "Vote"'
  ],
  [
    "a commit at the next heartbeat",
    "    this.advanceCommit()\n",
    "",
    "    this.sinceBeat = 0\n",
    "    this.sinceBeat = 0\n    this.advanceCommit()\n"
  ],
  [
    "entries only with heartbeats",
    "    this.clients.add(value)\n    for (const peer of this.peers) this.sendTo(peer)",
    "    this.clients.add(value)"
  ],
  [
    "a truncation at a conflicting prev",
    '      return this.post(m.from, { type: "Rejected", next: Math.min',
    '      if (prev <= this.end()) this.log.length = prev - 1 - this.snapshot[0]\n      return this.post(m.from, { type: "Rejected", next: Math.min'
  ],
  [
    "a request below the commit index is skipped",
    "    let index = prev",
    '    if (prev < this.commit) return this.post(m.from, { type: "Appended", match: this.commit })\n    let index = prev'
  ],
  [
    "clients that are dropped with the leadership",
    '    this.role = "follower"\n  }',
    '    this.role = "follower"\n    this.clients.clear()\n  }'
  ],
  [
    "members with #",
    "  private base",
    "  #limit = 0\n  private base",
    ">= this.limit",
    ">= this.#limit",
    "this.limit = E",
    "this.#limit = E"
  ],
  [
    "a counter of messages",
    "  private base",
    "  private count = 0\n  private base",
    "    if (m.term > this.term)",
    "    this.count++\n    if (m.term > this.term)"
  ]
]

export const preVote: ReadonlyArray<string> = [
  ">= this.limit) this.startElection()\n  }",
  '>= this.limit) this.poll()\n  }\n\n  private polled = new Set<number>()\n\n  private poll(): void {\n    this.rearm()\n    this.polled = new Set([this.id])\n    for (const peer of this.peers) this.post(peer, { type: "PreVote", last: [this.end(), this.termOf(this.end())] })\n  }',
  '    if (m.type === "RequestVote") this',
  '    if (m.type === "PreVote") {\n      const isFresh = (m.last[1] - this.termOf(this.end()) || m.last[0] - this.end()) >= 0\n      this.post(m.from, { type: "PreVoted", granted: isFresh && m.term === this.term })\n    } else if (m.type === "PreVoted") {\n      if (!m.granted || m.term < this.term || !this.polled.has(this.id) || this.role === "leader") return\n      if (2 * this.polled.add(m.from).size <= this.peers.length + 1) return\n      this.polled.clear()\n      this.startElection()\n    } else if (m.type === "RequestVote") this'
]
