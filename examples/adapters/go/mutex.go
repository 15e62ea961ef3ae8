package lockstep

import "sync"

// Mutex replaces sync.Mutex in the build of a lab. It reports to pace (pace.go) when it is held or awaited.
type Mutex struct{ inner sync.Mutex }

func (m *Mutex) Lock()         { acquire(m.TryLock, m.inner.Lock) }
func (m *Mutex) TryLock() bool { return m.inner.TryLock() && countHeld(1) }
func (m *Mutex) Unlock()       { countHeld(-1); m.inner.Unlock() }

// RWMutex replaces sync.RWMutex in the same way.
type RWMutex struct{ inner sync.RWMutex }

func (m *RWMutex) Lock()                { acquire(m.TryLock, m.inner.Lock) }
func (m *RWMutex) TryLock() bool        { return m.inner.TryLock() && countHeld(1) }
func (m *RWMutex) Unlock()              { countHeld(-1); m.inner.Unlock() }
func (m *RWMutex) RLock()               { acquire(m.TryRLock, m.inner.RLock) }
func (m *RWMutex) TryRLock() bool       { return m.inner.TryRLock() && countHeld(1) }
func (m *RWMutex) RUnlock()             { countHeld(-1); m.inner.RUnlock() }
func (m *RWMutex) RLocker() sync.Locker { return readLocker{m} }

type readLocker struct{ mutex *RWMutex }

func (r readLocker) Lock()   { r.mutex.RLock() }
func (r readLocker) Unlock() { r.mutex.RUnlock() }

func countHeld(change int32) bool {
	if p := running.Load(); p != nil {
		p.observed.Store(true)
		p.held.Add(change)
	}
	return true
}

func acquire(try func() bool, lock func()) {
	if try() {
		return
	}
	if p := running.Load(); p != nil {
		p.waiting.Add(1)
		defer p.waiting.Add(-1)
		p.setBusy(false)
	}
	lock()
	countHeld(1)
}
