package acme

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"errors"
	"sync"
	"time"
)

const (
	// topicIndex has the digest of a node's index as its statement, and the index as its response.
	topicIndex = "acme"
	// topicRecord, followed by a record's ID, queries that record.
	topicRecord = "acme-"
	// topicChallenge has a node's current challenge as its statement, and a name server's TXT records as its response.
	topicChallenge = "challenge"

	queryTimeout = 5 * time.Second
	// peerTimeout is how long an unresponsive peer can delay a step. Gossip usually declares it dead sooner.
	peerTimeout = 30 * time.Second
)

// Network connects a node to its peers. Its methods are called concurrently.
type Network interface {
	// Peers returns the names of the other live nodes.
	Peers() []string
	// Publish sets this node's statement on a topic.
	Publish(topic, value string) error
	// Statements returns the peers' statements on a topic, by node.
	Statements(topic string) map[string]string
	// Query returns the result of [Manager.Respond] or [Challenges.Respond] on a peer. If the peer has no data for the
	// topic, both results are nil.
	Query(ctx context.Context, peer, topic string) ([]byte, error)
}

// standalone is a Network without peers.
type standalone struct{}

func (standalone) Peers() []string                                       { return nil }
func (standalone) Publish(_, _ string) error                             { return nil }
func (standalone) Statements(string) map[string]string                   { return nil }
func (standalone) Query(context.Context, string, string) ([]byte, error) { return nil, nil }

func query(ctx context.Context, n Network, peer, topic string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	return n.Query(ctx, peer, topic)
}

// eachPeer calls f for all peers concurrently. It returns the errors in the order of peers.
func eachPeer(peers []string, f func(peer string) error) []error {
	errs := make([]error, len(peers))
	var wg sync.WaitGroup
	for i, peer := range peers {
		wg.Go(func() { errs[i] = f(peer) })
	}
	wg.Wait()
	return errs
}

func newCipher(secret []byte) (cipher.AEAD, error) {
	key, err := hkdf.Key(sha256.New, secret, nil, "mirrornet acme records", 32)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

// seal encrypts the response to a topic with the first key. Without a key it returns nil.
func seal(keys [][]byte, topic string, plain []byte) []byte {
	if len(keys) == 0 {
		return nil
	}
	aead, err := newCipher(keys[0])
	if err != nil {
		return nil
	}
	return aead.Seal(nil, nil, plain, []byte(topic))
}

func unseal(keys [][]byte, topic string, sealed []byte) ([]byte, error) {
	for _, key := range keys {
		aead, err := newCipher(key)
		if err != nil {
			return nil, err
		}
		if plain, err := aead.Open(nil, nil, sealed, []byte(topic)); err == nil {
			return plain, nil
		}
	}
	return nil, errors.New("no gossip key decrypts the response")
}
