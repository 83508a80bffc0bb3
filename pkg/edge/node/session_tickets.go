package node

import (
	"crypto/rand"
	"crypto/tls"
	"slices"
	"sync"
	"time"
)

// These are the times that crypto/tls uses for its own keys.
const (
	ticketKeyRotation = 24 * time.Hour
	ticketKeyLifetime = 7 * 24 * time.Hour
)

// A ticketKey encrypts TLS session tickets. It passes to the next process in a handover, and is never written to disk.
type ticketKey struct {
	Secret  [32]byte
	Created time.Time
}

// sessionTickets lets TLS sessions resume after a handover. crypto/tls does not reveal the keys that it creates.
type sessionTickets struct {
	mu     sync.Mutex
	keys   []ticketKey // newest first
	cipher *tls.Config // has the keys; nil until they are used
}

// wrap implements tls.Config.WrapSession.
func (s *sessionTickets) wrap(c tls.ConnectionState, session *tls.SessionState) ([]byte, error) {
	return s.current().EncryptTicket(c, session)
}

// unwrap implements tls.Config.UnwrapSession.
func (s *sessionTickets) unwrap(ticket []byte, c tls.ConnectionState) (*tls.SessionState, error) {
	return s.current().DecryptTicket(ticket, c)
}

// list returns the keys for a successor.
func (s *sessionTickets) list() []ticketKey {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.rotate() // the tickets that this process issues from now on must work too
	return slices.Clone(s.keys)
}

func (s *sessionTickets) current() *tls.Config {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.rotate()
	return s.cipher
}

// rotate adds a key if the newest is due, and drops expired keys. The caller holds s.mu.
func (s *sessionTickets) rotate() {
	due := len(s.keys) == 0 || time.Since(s.keys[0].Created) >= ticketKeyRotation
	if !due && s.cipher != nil {
		return
	}

	if due {
		key := ticketKey{Created: time.Now()}
		rand.Read(key.Secret[:])
		s.keys = slices.Insert(s.keys, 0, key)
	}
	s.keys = slices.DeleteFunc(s.keys, func(k ticketKey) bool { return time.Since(k.Created) >= ticketKeyLifetime })

	var secrets [][32]byte
	for _, k := range s.keys {
		secrets = append(secrets, k.Secret)
	}
	s.cipher = new(tls.Config)
	s.cipher.SetSessionTicketKeys(secrets)
}
