package main

import (
	"fmt"
	"log"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// monotonicStore has the optional interfaces of a log store. Like a write-ahead log, it refuses gaps.
type monotonicStore struct {
	*raft.InmemStore
	commit atomic.Uint64
}

func (s *monotonicStore) IsMonotonic() bool               { return true }
func (s *monotonicStore) GetCommitIndex() (uint64, error) { return s.commit.Load(), nil }

func (s *monotonicStore) StageCommitIndex(index uint64) error {
	s.commit.Store(index)
	return nil
}

func (s *monotonicStore) StoreLogs(entries []*raft.Log) error {
	if last, _ := s.LastIndex(); last > 0 && entries[0].Index != last+1 {
		return fmt.Errorf("entry %d does not follow %d", entries[0].Index, last)
	}
	return s.InmemStore.StoreLogs(entries)
}

// DeleteRange gets the range 0 to 0 when a snapshot replaces an empty log. InmemStore's last index would underflow,
// and its next deletion would never end.
func (s *monotonicStore) DeleteRange(first, last uint64) error {
	if last == 0 {
		return nil
	}
	return s.InmemStore.DeleteRange(first, last)
}

func await(what string, holds func() bool) {
	for deadline := time.Now().Add(2 * time.Minute); !holds(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			log.Fatal("timed out before ", what)
		}
	}
}

// catchUp makes a follower install a snapshot, restart with an empty log, and append entries again.
func (c cluster) catchUp(folder string) {
	empty := monotonicStore{InmemStore: raft.NewInmemStore()}
	must(empty.DeleteRange(0, 0))
	if last, _ := empty.LastIndex(); last != 0 {
		log.Fatal("clearing an empty log has moved its last index to ", last)
	}

	follower, others := c[0], c[1:]
	writeUntil := func(what string, holds func() bool) {
		await(what, func() bool {
			for _, s := range others {
				s.raft.Apply([]byte(what), 0)
			}
			return holds()
		})
	}
	c.connect(follower, false)
	behind := follower.raft.LastIndex() + 50
	writeUntil("the logs were compacted", func() bool {
		first, _ := others[0].store.FirstIndex()
		second, _ := others[1].store.FirstIndex()
		return min(first, second) > behind
	})
	c.connect(follower, true)
	await("the follower installed a snapshot", func() bool { return follower.raft.LastIndex() > behind })
	must(follower.raft.Shutdown().Error())
	c.start(follower, folder)
	installed := follower.raft.LastIndex()
	others = c
	writeUntil("the follower appended entries", func() bool {
		last, _ := follower.store.LastIndex()
		return last > installed
	})

	must(follower.emitter.StageCommitIndex(installed))
	if index, err := follower.emitter.GetCommitIndex(); index != installed {
		log.Fatal("the emitter does not forward the commit index: ", err)
	}
}
