//! An adapter for raft-rs: cargo build && lockstep drive -- target/debug/adapter
//!
//! Messages are datagrams. Each read has its own context, and is served once the state machine has reached its index.
//! If the library's `advance` releases only the confirmed read, repeated-read.json violates no rule.
use raft::prelude::*;
use raft::storage::MemStorage;
use raft::{GetEntriesContext, SnapshotStatus, StateRole};
use serde_json::{json, Value};
use std::collections::{HashMap, HashSet};
use std::panic::{catch_unwind, AssertUnwindSafe};

const TICK_MS: u64 = 50;
const ELECTION_TICKS: u64 = 5;

/// A server since its last start.
struct Server {
    node: RawNode<MemStorage>,
    spare_ms: u64,         // time since the last whole tick
    waiting: HashSet<u64>, // values that were proposed here
    reads: Vec<ReadState>, // confirmed reads that wait for the state machine
}

#[derive(Default)]
struct Cluster {
    seed: u64,
    config: Config,
    disks: HashMap<u64, MemStorage>, // they survive a restart
    servers: HashMap<u64, Server>,
    network: Network,
}

#[derive(Default)]
struct Network {
    messages: HashMap<u64, Message>,
    last_id: u64,
}

#[derive(Default)]
struct Effects {
    sent: Vec<Message>,
    applied: Vec<Entry>,
}

fn value_of(entry: &Entry) -> Option<u64> {
    String::from_utf8_lossy(&entry.data).parse().ok()
}

impl Server {
    /// The usual Ready loop of a program that uses the library: save, send, apply.
    fn drain(&mut self, effects: &mut Effects) {
        while self.node.has_ready() {
            let disk = self.node.store().clone();
            let mut ready = self.node.ready();
            effects.sent.extend(ready.take_messages());
            self.reads.extend(ready.take_read_states());
            if !ready.snapshot().is_empty() {
                disk.wl().apply_snapshot(ready.snapshot().clone()).unwrap();
            }
            effects.applied.extend(ready.take_committed_entries());
            disk.wl().append(ready.entries()).unwrap();
            if let Some(state) = ready.hs() {
                disk.wl().set_hardstate(state.clone());
            }
            effects.sent.extend(ready.take_persisted_messages());
            let mut light = self.node.advance(ready);
            if let Some(commit) = light.commit_index() {
                disk.wl().mut_hard_state().commit = commit;
            }
            effects.sent.extend(light.take_messages());
            effects.applied.extend(light.take_committed_entries());
            self.node.advance_apply();
        }
    }

    /// Answers the confirmed reads whose index the state machine has reached.
    fn serve_reads(&mut self) -> Vec<(u64, u64)> {
        let applied = self.node.raft.raft_log.applied;
        let due = self.reads.iter().filter(|read| read.index <= applied);
        let answers = due.map(|read| (u64::from_be_bytes(read.request_ctx[..].try_into().unwrap()), applied)).collect();
        self.reads.retain(|read| read.index > applied);
        answers
    }

    /// MemStorage::compact forgets the term of the last discarded entry, so this installs a snapshot instead.
    fn compact(&mut self) {
        let (disk, log) = (self.node.store(), &self.node.raft.raft_log);
        if log.applied >= log.first_index() {
            let tail = log.entries(log.applied + 1, None, GetEntriesContext::empty(false)).unwrap();
            let snapshot = disk.snapshot(0, 0).unwrap(); // at the commit index, up to which drain has applied
            disk.wl().apply_snapshot(snapshot).unwrap();
            disk.wl().append(&tail).unwrap();
        }
    }

    fn state(&self) -> Value {
        let (raft, log) = (&self.node.raft, &self.node.raft.raft_log);
        let base = log.first_index() - 1;
        let entries: Vec<_> = log.all_entries().iter().map(|entry| (entry.term, value_of(entry))).collect();
        json!({
            "term": raft.term, "vote": raft.vote, "leader": raft.state == StateRole::Leader,
            "commit": log.committed, "snapshot": [base, log.term(base).unwrap()], "log": entries,
        })
    }
}

impl Network {
    fn send(&mut self, m: Message) -> Value {
        let mut text = format!("{:?} term {} at {}/{}", m.get_msg_type(), m.term, m.index, m.log_term);
        if m.get_msg_type() == MessageType::MsgAppend {
            text += &format!(" +{} commit {}", m.entries.len(), m.commit);
        }
        if m.reject {
            text += " rejected";
        }
        self.last_id += 1;
        let sent = json!({ "id": self.last_id, "to": m.to, "text": text });
        self.messages.insert(self.last_id, m);
        sent
    }
}

impl Cluster {
    /// The library's settings depend on the seed, so that a campaign covers their combinations.
    fn reset(&mut self, servers: u64, seed: u64) -> Value {
        let seed = seed.wrapping_mul(0x9E3779B97F4A7C15) >> 32;
        let config = Config {
            election_tick: ELECTION_TICKS as usize,
            heartbeat_tick: 1,
            max_inflight_msgs: 4,
            pre_vote: seed % 4 == 0,
            check_quorum: seed / 4 % 4 == 0,
            max_size_per_msg: if seed / 16 % 3 == 0 { 1024 } else { 0 }, // 0 is one entry per message
            ..Default::default()
        };
        let sticky_ms = if config.check_quorum { ELECTION_TICKS * TICK_MS } else { 0 };
        let disk = || MemStorage::new_with_conf_state((1..=servers, vec![]));
        *self = Cluster { seed, config, disks: (1..=servers).map(|id| (id, disk())).collect(), ..Default::default() };
        json!({ "traits": {
            "electionTimeoutMs": 2 * ELECTION_TICKS * TICK_MS, "heartbeatMs": TICK_MS, "stickyMs": sticky_ms,
            "transport": "datagrams", "restart": true, "compact": true, "reads": "quorum", "transfer": true,
        }})
    }

    fn start(&mut self, id: u64) {
        // The library's random election timeout has no seed. A range of one value makes a run repeatable.
        let ticks = (ELECTION_TICKS + (self.seed + id) % ELECTION_TICKS) as usize;
        let config = Config { id, min_election_tick: ticks, max_election_tick: ticks + 1, ..self.config.clone() };
        let node = RawNode::new(&config, self.disks[&id].clone(), &slog::Logger::root(slog::Discard, slog::o!()));
        self.servers.insert(id, Server { node: node.unwrap(), spare_ms: 0, waiting: HashSet::new(), reads: vec![] });
    }

    fn handle(&mut self, request: &Value) -> Value {
        let number = |field: &str| request[field].as_u64().unwrap();
        let op = request["op"].as_str().unwrap();
        match op {
            "reset" => return self.reset(number("servers"), number("seed")),
            "start" => self.start(number("server")),
            _ => {}
        }
        let server = self.servers.get_mut(&number("server")).unwrap();
        let mut effects = Effects::default();
        match op {
            "tick" => {
                server.spare_ms += number("ms");
                while server.spare_ms >= TICK_MS {
                    server.spare_ms -= TICK_MS;
                    server.node.tick();
                    server.drain(&mut effects);
                }
            }
            "deliver" => {
                server.node.step(self.network.messages[&number("id")].clone()).unwrap();
                if request["keep"] != true {
                    self.network.messages.remove(&number("id"));
                }
            }
            "lose" => drop(self.network.messages.remove(&number("id"))),
            // A follower would forward the proposal, and the network could duplicate it.
            "propose" if server.node.raft.state == StateRole::Leader => {
                // A leader refuses proposals during a transfer.
                if server.node.propose(vec![], number("value").to_string().into()).is_ok() {
                    server.waiting.insert(number("value"));
                }
            }
            "read" => server.node.read_index(number("read").to_be_bytes().into()),
            "transfer" => server.node.transfer_leader(number("to")),
            "compact" => server.compact(),
            _ => {}
        }
        server.drain(&mut effects);
        for m in effects.sent.iter().filter(|m| m.get_msg_type() == MessageType::MsgSnapshot) {
            server.node.report_snapshot(m.to, SnapshotStatus::Finish); // or the leader waits forever for a lost one
        }
        let sent: Vec<_> = effects.sent.into_iter().map(|m| self.network.send(m)).collect();
        let applied: Vec<_> = effects.applied.iter().map(|entry| (entry.index, value_of(entry))).collect();
        let acked: Vec<_> = effects.applied.iter().filter_map(value_of).filter(|v| server.waiting.remove(v)).collect();
        let reads = server.serve_reads();
        json!({ "state": server.state(), "sent": sent, "applied": applied, "acked": acked, "reads": reads })
    }
}

fn main() {
    let mut cluster = Cluster::default();
    for line in std::io::stdin().lines() {
        let request = serde_json::from_str(&line.unwrap()).unwrap();
        let reply = catch_unwind(AssertUnwindSafe(|| cluster.handle(&request))).unwrap_or_else(|cause| {
            let text = cause.downcast_ref::<String>().map(String::as_str).or(cause.downcast_ref::<&str>().copied());
            json!({ "error": format!("panic: {}", text.unwrap_or("unknown cause")) })
        });
        println!("{}", reply.to_string());
    }
}
