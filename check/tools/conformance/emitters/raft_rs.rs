// raft_rs.rs: lines for lockstep conform, from the loop that handles a server's Ready of raft-rs.
//
// A leader of raft-rs sends entries while it saves them, so the emitter is called before each send:
//
//     let mut ready = node.ready();
//     emitter.sends(&node, &ready);
//     send(ready.take_messages());
//     // The snapshot, the entries and the hard state are saved here.
//     emitter.saved(&node, &ready);
//     send(ready.take_persisted_messages());
//     let mut light = node.advance(ready);
//     emitter.saved(&node, &Ready::default());
//     send(light.take_messages());
use raft::{prelude::*, StateRole};
use serde_json::json;
use std::io::Write;

pub struct Emitter<W> {
    out: W,
    restart: bool,
    known: String,
}

impl<W: Write> Emitter<W> {
    /// Writes what a server starts with.
    pub fn new<S: Storage>(out: W, node: &RawNode<S>, restart: bool) -> Self {
        let mut emitter = Emitter { out, restart, known: String::new() };
        emitter.saved(node, &Ready::default());
        emitter.restart = false;
        emitter
    }

    /// Before messages() are sent: leaders send while they save.
    pub fn sends<S: Storage>(&mut self, node: &RawNode<S>, ready: &Ready) {
        if node.raft.state == StateRole::Leader {
            self.saved(node, ready);
        }
    }

    /// After all of it is saved, before persisted_messages() are sent; and after advance(), with an empty Ready.
    pub fn saved<S: Storage>(&mut self, node: &RawNode<S>, ready: &Ready) {
        let (raft, log) = (&node.raft, &node.raft.raft_log);
        let leads = raft.state == StateRole::Leader;
        let members = raft.prs().conf().to_conf_state();
        let mut line = json!({
            "node": raft.id, "restart": self.restart, "term": raft.term, "vote": Some(raft.vote).filter(|id| *id > 0), "leader": leads,
            "last": [log.last_index(), log.last_term()], "saved": if leads { log.persisted } else { log.last_index() },
            "commit": log.committed, "members": [members.voters, members.voters_outgoing]
        });
        if let Some(first) = ready.entries().first() {
            line["from"] = json!(first.index);
            line["snapshot"] = json!(ready.snapshot().get_metadata().index);
            line["entries"] = ready.entries().iter().map(|entry| {
                json!([entry.term, crc32fast::hash(&entry.data), entry.get_entry_type() != EntryType::EntryNormal])
            }).collect();
        }
        let text = line.to_string();
        if text != self.known {
            writeln!(self.out, "{text}").unwrap();
            self.known = text;
        }
    }
}
