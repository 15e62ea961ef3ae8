//! Three servers of raft-rs. In each round one server restarts and another is elected. Server 3 is cut off at first,
//! and catches up by a snapshot.
mod emitter;

use emitter::Emitter;
use raft::{prelude::*, storage::MemStorage};
use std::fs::File;

struct Server<'a> {
    node: RawNode<MemStorage>,
    emitter: Emitter<&'a File>,
}

fn start(out: &File, id: usize, disk: MemStorage, restart: bool) -> Server<'_> {
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    let node = RawNode::new(&Config::new(id as u64), disk, &logger).unwrap();
    let emitter = Emitter::new(out, &node, restart);
    Server { node, emitter }
}

/// Delivers messages until none is left.
fn settle(servers: &mut [Server], cut_off: u64) {
    while let Some(Server { node, emitter }) = servers.iter_mut().find(|s| s.node.has_ready()) {
        let mut ready = node.ready();
        emitter.sends(node, &ready);
        let mut messages = ready.take_messages();
        if !ready.snapshot().is_empty() {
            node.store().wl().apply_snapshot(ready.snapshot().clone()).unwrap();
        }
        node.store().wl().append(ready.entries()).unwrap();
        if let Some(state) = ready.hs() {
            node.store().wl().set_hardstate(state.clone());
        }
        emitter.saved(node, &ready);
        messages.extend(ready.take_persisted_messages());
        let mut light = node.advance(ready);
        if let Some(commit) = light.commit_index() {
            node.store().wl().mut_hard_state().commit = commit;
        }
        emitter.saved(node, &Ready::default());
        messages.extend(light.take_messages());
        node.advance_apply();
        for message in messages.into_iter().filter(|m| m.to != cut_off) {
            servers[message.to as usize - 1].node.step(message).unwrap();
        }
    }
}

fn main() {
    let out = File::create(std::env::var("CONFORM").unwrap() + "/run.ndjson").unwrap();
    let empty = || MemStorage::new_with_conf_state((vec![1, 2, 3], vec![]));
    let mut servers = [1, 2, 3].map(|id| start(&out, id, empty(), false));
    for round in 0..10 {
        let cut_off = if round < 5 { 3 } else { 0 };
        let (leader, former) = (round % 2, 1 - round % 2);
        servers[former] = start(&out, former + 1, servers[former].node.store().clone(), true);
        servers[leader].node.campaign().unwrap();
        settle(&mut servers, cut_off);
        servers[leader].node.propose(vec![], vec![round as u8]).unwrap();
        settle(&mut servers, cut_off);
        let node = &servers[leader].node;
        node.store().wl().compact(node.raft.raft_log.applied).unwrap();
    }
}
