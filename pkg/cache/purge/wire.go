package purge

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"strings"

	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/protocol/signature"
)

const (
	messagePath  = "/-/healthz"
	messageQuery = "purge"
	keyPurpose   = "mirrornet purge v1"
)

var (
	errForeign   = errors.New("something other than a node responded; correct that node's advertise URL")
	errSignature = errors.New("the signature of the purge message is invalid; use the same gossip key file on all nodes")
)

// message is a request or a reply between nodes.
type message struct {
	From  rollout.Peer `json:"from"`
	Nonce string       `json:"nonce,omitempty"`
	Stamp Stamp        `json:"stamp,omitempty"`
	Delta *delta       `json:"delta,omitempty"` // nil in a heartbeat
	// Limit is the weight of the records that the reply may have.
	Limit int `json:"limit,omitempty"`
	// Confirm makes the receiver commit its log before it replies. Warning and Failure are the result.
	Confirm bool   `json:"confirm,omitempty"`
	Warning string `json:"warning,omitempty"`
	Failure string `json:"failure,omitempty"`

	// omitLargeRelayed leaves out the large purges of other issuers.
	omitLargeRelayed bool
}

// IsMessage reports whether r is for [Network.ServeHTTP].
func IsMessage(r *http.Request) bool {
	return r.Method == http.MethodPost && r.URL.Path == messagePath && r.URL.RawQuery == messageQuery
}

// ServeHTTP handles a message from another node.
func (n *Network) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	keys, err := n.keys()
	if err == nil && len(keys) == 0 && !isLocal(r) {
		err = errSignature
	}
	var in message
	if err == nil {
		in, err = open(keys, r.Header, r.Body, "request")
	}
	if err != nil {
		n.refused.Add(1)
		http.Error(w, err.Error(), http.StatusForbidden)
		return
	}
	w.Write(seal(keys, w.Header(), n.reply(r.Context(), in), "reply "+in.Nonce))
}

// isLocal reports whether r comes from this machine, and neither through a proxy nor from a web page.
// A proxy that adds no header may still show by its HTTP/1.0.
func isLocal(r *http.Request) bool {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	return err == nil && peer.Addr().Unmap().IsLoopback() && r.ProtoAtLeast(1, 1) && r.Header.Get("Origin") == "" &&
		r.Header.Get("X-Forwarded-For")+r.Header.Get("X-Real-Ip")+r.Header.Get("Forwarded")+r.Header.Get("Via") == ""
}

func (n *Network) keys() (signature.Keys, error) {
	if n.config.Keys == nil {
		return nil, errors.New("this node is not part of a network")
	}
	return signature.Derive(n.config.Keys(), keyPurpose)
}

// send delivers a message and returns the reply.
func (n *Network) send(ctx context.Context, to rollout.Peer, out message) (in message, err error) {
	keys, err := n.keys()
	if err != nil {
		return in, err
	}
	if to.URL == "" {
		return in, errors.New("the node advertises no URL, so it fetches purges itself")
	}

	out.Nonce = rand.Text()
	h := http.Header{"Idempotency-Key": nil} // lets net/http retry on a connection that the peer has closed
	target := strings.TrimSuffix(to.URL, "/") + (&url.URL{Path: messagePath, RawQuery: messageQuery}).String()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, target, bytes.NewReader(seal(keys, h, out, "request")))
	if err != nil {
		return in, err
	}
	r.Header = h

	resp, err := n.config.Transport.RoundTrip(r)
	if err != nil {
		return in, err
	}
	defer resp.Body.Close()

	switch {
	case resp.StatusCode == http.StatusForbidden:
		return in, errSignature
	case resp.StatusCode != http.StatusOK:
		return in, fmt.Errorf("the node responded with status %d", resp.StatusCode)
	case resp.Header.Get(header.PurgeSignature) == "":
		return in, errForeign
	}

	if in, err = open(keys, resp.Header, resp.Body, "reply "+out.Nonce); err == nil && in.From.Node != to.Node {
		err = fmt.Errorf("node %s responded instead; give each node its own advertise URL", in.From.Node)
	}
	return in, err
}

func summary(body []byte) string { return fmt.Sprintf("%d %x", len(body), sha256.Sum256(body)) }

// seal returns the body for m and sets its headers. The signature is valid only for the given role.
func seal(keys signature.Keys, h http.Header, m message, role string) []byte {
	body := encodeDelta(m, m.Delta, false, packed)

	value := summary(body)
	if len(keys) > 0 {
		value = keys.Sign([]byte(value), role)
	}
	h.Set(header.PurgeSignature, value)
	h.Set("Content-Type", "application/octet-stream")
	return body
}

func open(keys signature.Keys, h http.Header, from io.Reader, role string) (m message, err error) {
	text, sum, _, err := signature.Split(h.Get(header.PurgeSignature))
	if err != nil || (len(keys) > 0 && !keys.Verify(text, sum, role)) {
		return m, errSignature
	}
	digits, _, _ := strings.Cut(text, " ")
	length, _ := strconv.ParseInt(digits, 10, 64) // a malformed length fails the comparison below
	body, err := io.ReadAll(io.LimitReader(from, min(length, maxEncoded)+1))
	if err != nil {
		return m, err
	}
	if summary(body) != text {
		return m, errSignature
	}
	err = decode(body, &m)
	return m, err
}
