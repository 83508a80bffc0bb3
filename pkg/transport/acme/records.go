package acme

import (
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"sync"
	"time"
)

const (
	kindCertificate = "certificate"
	kindFailure     = "failure"
	kindAccount     = "account"
)

// keepFor is how long an expired certificate or an abandoned order is remembered.
const keepFor = 30 * 24 * time.Hour

// A record is the unit that nodes share and save. For each kind and name, the highest version wins.
type record struct {
	Kind    string `json:"kind"`
	Name    string `json:"name"`
	Version int64  `json:"version"`
	// Text is a certificate's chain and key in PEM, or a failure's message.
	Text string `json:"text,omitempty"`
	// Due is the time of the next order.
	Due time.Time `json:"due,omitzero"`
	// Files holds an account's data, by file name. See [registrar.stem].
	Files map[string][]byte `json:"files,omitempty"`
	// Replaces is the version of the certificate that a failed order should have replaced.
	Replaces int64 `json:"replaces,omitempty"`
	// Errors and Refusals count the failed orders since then. See [record.failedAgain].
	Errors   int `json:"errors,omitempty"`
	Refusals int `json:"refusals,omitempty"`
	// RetryAfter is the time until which the CA asked to wait. With Outage, that holds for all hostnames.
	RetryAfter time.Time `json:"retry_after,omitzero"`
	Outage     bool      `json:"outage,omitempty"`

	pair *tls.Certificate // parsed from Text
}

// digest returns a hash that is short enough for a gossip topic.
func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:12])
}

func recordID(kind, name string) string { return digest(kind + " " + name) }

// plainName matches the names that are safe as part of a file name.
var plainName = regexp.MustCompile(`^[^/\\\x00]+$`)

func decodeRecord(data []byte) (r record, err error) {
	if err = json.Unmarshal(data, &r); err == nil {
		err = r.parse()
	}
	return r, err
}

// parse validates r and parses its certificate.
func (r *record) parse() error {
	if !plainName.MatchString(r.Kind) || !plainName.MatchString(r.Name) {
		return fmt.Errorf("invalid kind %q or name %q", r.Kind, r.Name)
	}
	if r.Kind != kindCertificate {
		return nil
	}
	pair, err := tls.X509KeyPair([]byte(r.Text), []byte(r.Text))
	if err != nil {
		return err
	}
	r.pair = &pair
	return pair.Leaf.VerifyHostname(r.Name)
}

// records is a node's set of records. It is safe for concurrent use.
type records struct {
	mu   sync.RWMutex
	byID map[string]record
}

func newRecords() *records { return &records{byID: map[string]record{}} }

// get returns the zero record if there is no such record.
func (recs *records) get(kind, name string) record { return recs.find(recordID(kind, name)) }

func (recs *records) find(id string) record {
	recs.mu.RLock()
	defer recs.mu.RUnlock()
	return recs.byID[id]
}

func (recs *records) all() map[string]record {
	recs.mu.RLock()
	defer recs.mu.RUnlock()
	return maps.Clone(recs.byID)
}

// asLatest parses r and gives it the highest version, even if this node's clock is behind the previous writer's.
func (recs *records) asLatest(r record) (record, error) {
	r.Version = max(time.Now().UnixNano(), recs.get(r.Kind, r.Name).Version+1)
	err := r.parse()
	return r, err
}

// put stores r as the latest version.
func (recs *records) put(r record) error {
	r, err := recs.asLatest(r)
	if err != nil {
		return err
	}

	recs.merge(r)
	return nil
}

// merge stores a parsed record if it is newer than the current one.
func (recs *records) merge(r record) {
	recs.mu.Lock()
	defer recs.mu.Unlock()
	if id := recordID(r.Kind, r.Name); r.Version > recs.byID[id].Version {
		recs.byID[id] = r
	}
}

// expire removes the records of hostnames that are long out of use.
func (recs *records) expire(now time.Time) {
	recs.mu.Lock()
	defer recs.mu.Unlock()
	maps.DeleteFunc(recs.byID, func(_ string, r record) bool {
		return (r.pair != nil && now.Sub(r.pair.Leaf.NotAfter) > keepFor) || (r.Kind == kindFailure && now.Sub(r.Due) > keepFor)
	})
}
