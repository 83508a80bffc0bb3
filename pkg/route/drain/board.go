package drain

import (
	"sync"
	"time"
)

// A Statement is an entry on a [Board].
type Statement struct {
	Subject, Writer string
	Value           []byte
	Left            time.Duration
}

// A Board replicates statements between nodes. The latest statement about a subject wins.
type Board interface {
	Share(topic, subject string, value []byte, ttl time.Duration) error
	Withdraw(topic, subject string)
	Statements(topic string) []Statement
}

// localBoard is the Board of a standalone node.
type localBoard struct {
	node string
	now  func() time.Time

	mu      sync.Mutex
	entries map[string]localEntry // by subject
}

type localEntry struct {
	value []byte
	end   time.Time
}

func (b *localBoard) Share(_, subject string, value []byte, ttl time.Duration) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.entries[subject] = localEntry{value, b.now().Add(ttl)}
	return nil
}

func (b *localBoard) Withdraw(_, subject string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.entries, subject)
}

func (b *localBoard) Statements(string) (list []Statement) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for subject, e := range b.entries {
		if left := e.end.Sub(b.now()); left > 0 {
			list = append(list, Statement{Subject: subject, Writer: b.node, Value: e.value, Left: left})
		}
	}
	return list
}
