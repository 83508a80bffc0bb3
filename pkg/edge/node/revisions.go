package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/gossip/announce"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/rollout"
)

const (
	// topicRevisions is the gossip topic for revisions. A statement carries the digest of a node's records, and an
	// exchange carries the records.
	topicRevisions = "revisions"
	// maxRevisionsBody has room for the first revision and the files before it.
	maxRevisionsBody = 3 << 20
)

// openRevisions puts the signed region files in front of the regions folder.
func openRevisions(c settings.Config, logger *slog.Logger, folder *region.Watcher, inUse *settingsInUse,
	restarts *restarts, cluster func() *cluster, onChange func()) (*revision.Store, error) {
	keys, err := operatorKeys(c)
	if err != nil && !revision.RemembersKeys(c.State) {
		return nil, settingError("operator.public_key_file", err)
	}

	config := revision.Config{
		Self:  rollout.Peer{Node: c.Node, Region: string(c.Region)},
		Trust: revision.Trust{Network: c.Label, Keys: keys}, KeyError: err,
		State: c.State, Folder: folder, Dir: c.Regions,
		Accept: inUse.accept, Remarks: inUse.remarks,
		Frozen: restarts.drainsFrozen, OnChange: onChange, Logger: logger,
	}
	if c.Gossip.IsValid() {
		config.Network = revisionNetwork{cluster}
	}
	if c.Regions == "" { // a single edge ignores what a network has left in its state folder
		config.State = ""
	}
	return revision.Open(config), nil
}

// operatorKeys returns no keys for a single edge, which has no region files to revise.
func operatorKeys(c settings.Config) (revision.Keys, error) {
	if c.Regions == "" {
		return nil, nil
	}
	return revision.ReadPublicKeys(c.OperatorPublicKeyFile)
}

func (r *reloader) reloadOperatorKeys() error {
	c := r.started
	c.OperatorPublicKeyFile = r.current().OperatorPublicKeyFile

	keys, err := operatorKeys(c)
	if err != nil {
		r.revisions.KeepKeys(err)
		return fmt.Errorf("operator.public_key_file: %w", err)
	}

	r.revisions.SetKeys(keys)
	return nil
}

// revisionNetwork adapts gossip to [revision.Network].
type revisionNetwork struct{ cluster func() *cluster }

func (n revisionNetwork) Peers() []rollout.Peer { return n.cluster().knownPeers() }

func (n revisionNetwork) Unlisted() string { return n.cluster().unlisted() }

func (n revisionNetwork) Digests() map[string]string { return n.cluster().revisionDigests() }

func (n revisionNetwork) Exchange(ctx context.Context, node string, request []byte) ([]byte, error) {
	reply, err := n.cluster().gossip.Exchange(ctx, node, topicRevisions, request)
	if errors.Is(err, gossip.ErrNotMember) {
		return nil, errors.New("the node is stopped or cut off; it catches up when it returns")
	}
	return reply, err
}

// revisionDigests returns the digest of each other node's records.
func (cl *cluster) revisionDigests() map[string]string {
	digests := map[string]string{}
	for _, s := range cl.gossip.Statements(topicRevisions) {
		if s.Writer == s.Subject && s.Writer != cl.config.Node {
			digests[s.Writer] = string(s.Value)
		}
	}
	return digests
}

// shareRevisions tells the other nodes which records this one has.
func (cl *cluster) shareRevisions(digest string) {
	err := cl.gossip.Share(topicRevisions, cl.config.Node, []byte(digest), 0)
	if err != nil {
		cl.logger.Warn("cannot share the digest of the revisions; other nodes may catch up late", "error", err)
	}
}

// revisionRoutes handles the admin listener's requests about revisions.
type revisionRoutes struct {
	single    bool // the edge has no region files
	regions   *region.Watcher
	revisions *revision.Store
	maps      *announce.Follower
	logger    *slog.Logger
}

func (rr revisionRoutes) overview(*http.Request) (revision.Overview, error) {
	if rr.single {
		return revision.Overview{}, errors.New("this is a single edge without region files; edge init creates a network")
	}

	_ = rr.regions.Reload() // the operator may just have edited the folder; the watcher logs an error
	return rr.revisions.Overview(rr.maps.Map()), nil
}

func (rr revisionRoutes) find(r *http.Request) (revision.Signed, error) {
	signed, ok := rr.revisions.Find(revision.ID(r.PathValue("id")))
	if !ok {
		return signed, errors.New("this node has no such revision; edge regions history lists them")
	}
	return signed, nil
}

func (rr revisionRoutes) handOverOperatorKey(r *http.Request) (rollout.Receipt, error) {
	signed, err := readJSON[revision.Signed](r, maxRevisionsBody)
	if err != nil {
		return rollout.Receipt{}, err
	}

	receipt, err := rr.revisions.HandOver(r.Context(), signed)
	if err != nil {
		rr.logger.Warn("refused a change of the operator's keys", "client", r.RemoteAddr, "error", err)
		return receipt, err
	}

	rr.logger.Info("change of the operator's keys sent", "id", receipt.ID, "client", r.RemoteAddr,
		"unconfirmed", receipt.Missing())
	return receipt, nil
}

func (rr revisionRoutes) apply(r *http.Request) (rollout.Receipt, error) {
	records, err := readJSON[[]revision.Signed](r, maxRevisionsBody)
	if err != nil {
		return rollout.Receipt{}, err
	}

	receipt, err := rr.revisions.Apply(r.Context(), records)
	if err != nil {
		rr.logger.Warn("refused a revision", "client", r.RemoteAddr, "error", err)
		return receipt, err
	}

	rr.logger.Info("revision sent", "id", receipt.ID, "client", r.RemoteAddr, "unconfirmed", receipt.Missing())
	return receipt, nil
}
