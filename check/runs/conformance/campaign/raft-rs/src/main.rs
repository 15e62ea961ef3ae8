//! Clusters of raft-rs in one process, each on a bad network of its own: the seed says how many servers there are, and what befalls
//! them. Each run writes the file SEED.ndjson, through the emitter of docs/how-to/check-your-raft.md.
mod emitter;

use emitter::Emitter;
use raft::prelude::*;
use raft::storage::MemStorage;
use std::fs::File;
use std::io::BufWriter;

/// Random numbers (xorshift64*), the same of the same seed.
struct Random(u64);

impl Random {
    fn below(&mut self, count: usize) -> usize {
        self.0 ^= self.0 >> 12;
        self.0 ^= self.0 << 25;
        self.0 ^= self.0 >> 27;
        (self.0.wrapping_mul(0x2545F4914F6CDD1D) >> 33) as usize % count
    }
}

struct Server {
    disk: MemStorage,
    node: RawNode<MemStorage>,
    emitter: Emitter<BufWriter<File>>,
}

struct Cluster {
    random: Random,
    file: File,
    servers: Vec<Server>,
    messages: Vec<Message>,
    cut_off: u64, // 0: nobody
    values: u32,
}

impl Cluster {
    fn start(&self, id: u64, disk: MemStorage, restart: bool) -> Server {
        let config = Config { id, election_tick: 1 << 30, heartbeat_tick: 1, max_size_per_msg: 64, max_inflight_msgs: 4, ..Default::default() };
        let node = RawNode::new(&config, disk.clone(), &slog::Logger::root(slog::Discard, slog::o!())).unwrap();
        let emitter = Emitter::new(BufWriter::with_capacity(0, self.file.try_clone().unwrap()), &node, restart);
        Server { disk, node, emitter }
    }

    fn crash(&mut self, n: usize) {
        self.servers[n] = self.start(n as u64 + 1, self.servers[n].disk.clone(), true);
    }

    /// Handles what there is to save, to send and to apply.
    fn perform(&mut self, n: usize) {
        while self.servers[n].node.has_ready() {
            let Server { disk, node, emitter } = &mut self.servers[n];
            let mut ready = node.ready();
            emitter.sends(node, &ready);
            self.messages.extend(ready.take_messages());
            if self.random.below(400) == 0 {
                return self.crash(n); // and nothing is saved
            }
            if !ready.snapshot().is_empty() {
                disk.wl().apply_snapshot(ready.snapshot().clone()).unwrap();
            }
            disk.wl().append(ready.entries()).unwrap();
            if let Some(state) = ready.hs() {
                disk.wl().set_hardstate(state.clone());
            }
            if self.random.below(400) == 0 {
                return self.crash(n);
            }
            emitter.saved(node, &ready);
            self.messages.extend(ready.take_persisted_messages());
            let mut light = node.advance(ready);
            if let Some(commit) = light.commit_index() {
                disk.wl().mut_hard_state().commit = commit;
            }
            emitter.saved(node, &Ready::default());
            self.messages.extend(light.take_messages());
            node.advance_apply();
        }
    }

    fn event(&mut self) {
        let mut n = self.random.below(self.servers.len());
        match self.random.below(1000) {
            0..=11 => drop(self.servers[n].node.campaign()),
            12..=89 => drop(self.servers[n].node.tick()), // of a leader: heartbeats
            90..=179 => {
                self.values += 1;
                drop(self.servers[n].node.propose(vec![], self.values.to_string().into()));
            }
            180..=186 => self.crash(n),
            187..=196 => {
                let commit = self.servers[n].node.raft.raft_log.applied;
                let first = self.servers[n].disk.first_index().unwrap();
                if commit > first {
                    self.servers[n].disk.wl().compact(commit).unwrap();
                }
            }
            197..=204 => self.cut_off = self.random.below(self.servers.len() + 1) as u64,
            _ if self.messages.is_empty() => return,
            _ => {
                let at = self.random.below(self.messages.len().min(6)); // out of order
                let fate = self.random.below(100);
                // Some come twice.
                let message = if fate < 5 { self.messages[at].clone() } else { self.messages.remove(at) };
                let is_lost = fate >= 93 || message.to == self.cut_off || message.from == self.cut_off;
                if message.get_msg_type() == MessageType::MsgSnapshot {
                    let status = if is_lost { raft::SnapshotStatus::Failure } else { raft::SnapshotStatus::Finish };
                    self.servers[message.from as usize - 1].node.report_snapshot(message.to, status);
                }
                if is_lost {
                    return;
                }
                n = message.to as usize - 1;
                drop(self.servers[n].node.step(message));
            }
        }
        self.perform(n);
    }
}

/// What follows this flag.
fn flag(name: &str, otherwise: &str) -> String {
    std::env::args().skip_while(|argument| argument != name).nth(1).unwrap_or(otherwise.to_string())
}

fn main() {
    let number = |name, otherwise| flag(name, otherwise).parse::<u64>().unwrap();
    let first = number("-seed", "1");
    for seed in first..first + number("-runs", "1") {
        let file = File::create(format!("{}/{seed}.ndjson", flag("-out", "."))).unwrap();
        let mut random = Random(seed.wrapping_mul(0x9E3779B97F4A7C15));
        let count = [3, 3, 5][random.below(3)];
        let mut cluster = Cluster { random, file, servers: vec![], messages: vec![], cut_off: 0, values: 0 };
        for id in 1..=count {
            let disk = MemStorage::new_with_conf_state(((1..=count).collect::<Vec<u64>>(), vec![]));
            let server = cluster.start(id, disk, false);
            cluster.servers.push(server);
        }
        for _ in 0..number("-events", "2000") {
            cluster.event();
        }
    }
}
