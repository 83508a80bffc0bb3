package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"mirrornet/cmd/edge/internal/revision"
	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/purge"
)

const (
	// topicRevisions is the gossip topic for revisions. A statement carries the digest of a node's records, and an
	// exchange carries the records.
	topicRevisions = "revisions"
	// maxRevisionsBody has room for the first revision and the files before it.
	maxRevisionsBody = 3 << 20
)

// openRevisions puts the signed region files in front of the regions folder.
func (n *node) openRevisions() error {
	c := n.config

	keys, err := operatorKeys(c)
	if err != nil && !revision.RemembersKeys(c.State) {
		return settingError("operator.public_key_file", err)
	}

	config := revision.Config{
		Self:  purge.Peer{Node: c.Node, Region: string(c.Region)},
		Trust: revision.Trust{Network: c.Label, Keys: keys}, KeyError: err,
		State: c.State, Folder: n.regions, Dir: c.Regions,
		Frozen: n.restarts.drainsFrozen, OnChange: n.filesChanged, Logger: n.logger,
		OldNodes: n.oldNodes,
	}
	if c.Gossip.IsValid() {
		config.Network = revisionNetwork{n}
	}
	if c.Regions == "" { // a single edge ignores what a network has left in its state folder
		config.State = ""
	}
	n.revisions = revision.Open(config)

	n.metrics.Counter("mirrornet_revisions_refused_total", "Revisions without a valid signature of the operator.", nil,
		func() float64 { return float64(n.revisions.Refused()) })
	return nil
}

// operatorKeys returns no keys for a single edge, which has no region files to revise.
func operatorKeys(c settings.Config) (revision.Keys, error) {
	if c.Regions == "" {
		return nil, nil
	}
	return revision.ReadPublicKeys(c.OperatorPublicKeyFile)
}

func (n *reloader) reloadOperatorKeys() error {
	c := n.config
	c.OperatorPublicKeyFile = n.current().OperatorPublicKeyFile

	keys, err := operatorKeys(c)
	if err != nil {
		n.revisions.KeepKeys(err)
		return fmt.Errorf("operator.public_key_file: %w", err)
	}

	n.revisions.SetKeys(keys)
	return nil
}

// revisionNetwork adapts gossip to [revision.Network].
type revisionNetwork struct{ node *node }

func (w revisionNetwork) Peers() []purge.Peer { return w.node.knownPeers() }

func (w revisionNetwork) Warning() string { return w.node.receiptWarning() }

func (w revisionNetwork) Digests() map[string]string {
	digests := map[string]string{}
	for _, s := range w.node.gossip.Statements(topicRevisions) {
		if s.Writer == s.Subject && s.Writer != w.node.config.Node {
			digests[s.Writer] = string(s.Value)
		}
	}
	return digests
}

func (w revisionNetwork) Exchange(ctx context.Context, node string, request []byte) ([]byte, error) {
	reply, err := w.node.gossip.Exchange(ctx, node, topicRevisions, request)

	switch {
	case errors.Is(err, gossip.ErrNoAnswer):
		return nil, revision.ErrUnsupported
	case errors.Is(err, gossip.ErrNotMember):
		return nil, errors.New("the node is stopped or cut off; it catches up when it returns")
	}
	return reply, err
}

// shareRevisions tells the other nodes which records this one has.
func (n *node) shareRevisions() {
	err := n.gossip.Share(topicRevisions, n.config.Node, []byte(n.revisions.Digest()), 0)
	if err != nil {
		n.logger.Warn("cannot share the digest of the revisions; other nodes may catch up late", "error", err)
	}
}

// handleExchange responds to a gossip exchange.
func (n *node) handleExchange(node, topic string, request []byte) []byte {
	if topic != topicRevisions {
		return nil
	}
	return n.revisions.Respond(node, request)
}

func (n *node) revisionOverview(*http.Request) (revision.Overview, error) {
	if n.config.Regions == "" {
		return revision.Overview{}, errors.New("this is a single edge without region files; edge init creates a network")
	}

	_ = n.regions.Reload() // the operator may just have edited the folder; the watcher logs an error
	return n.revisions.Overview(n.maps.Map()), nil
}

func (n *node) findRevision(r *http.Request) (revision.Signed, error) {
	signed, ok := n.revisions.Find(revision.ID(r.PathValue("id")))
	if !ok {
		return signed, errors.New("this node has no such revision; edge regions history lists them")
	}
	return signed, nil
}

func (n *node) handOverOperatorKey(r *http.Request) (purge.Receipt, error) {
	signed, err := readJSON[revision.Signed](r, maxRevisionsBody)
	if err != nil {
		return purge.Receipt{}, err
	}

	receipt, err := n.revisions.HandOver(r.Context(), signed)
	if err != nil {
		n.logger.Warn("refused a change of the operator's keys", "client", r.RemoteAddr, "error", err)
		return receipt, err
	}

	n.logger.Info("change of the operator's keys sent", "id", receipt.ID, "client", r.RemoteAddr,
		"unconfirmed", receipt.Missing())
	return receipt, nil
}

func (n *node) applyRevisions(r *http.Request) (purge.Receipt, error) {
	records, err := readJSON[[]revision.Signed](r, maxRevisionsBody)
	if err != nil {
		return purge.Receipt{}, err
	}

	receipt, err := n.revisions.Apply(r.Context(), records)
	if err != nil {
		n.logger.Warn("refused a revision", "client", r.RemoteAddr, "error", err)
		return receipt, err
	}

	n.logger.Info("revision sent", "id", receipt.ID, "client", r.RemoteAddr, "unconfirmed", receipt.Missing())
	return receipt, nil
}
