package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/gossip/announce"
	"mirrornet/pkg/gossip/invite"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/transport/sockets"
)

const maxInviteBody = 16 << 10

// An inviter handles the admin listener's requests about invitations.
type inviter struct {
	node    invitingNode
	service *invite.Service // nil without gossip or a state folder
}

// newInviter lets the node invite others. That needs gossip, and a folder in which a used token stays used.
func newInviter(c settings.Config, logger *slog.Logger, set *sockets.Set, node invitingNode) *inviter {
	inv := &inviter{node: node}
	if node.cluster.gossip == nil || c.State == "" {
		return inv
	}

	address := cmp.Or(c.InviteListen, netip.AddrPortFrom(c.Gossip.Addr(), 0))
	advertise := node.cluster.gossip.Addr().Addr()
	if host := address.Addr(); host != c.Gossip.Addr() && !host.IsUnspecified() {
		advertise = host
	}

	inv.service = invite.New(invite.Config{
		Dir: filepath.Join(c.State, "invitations"), Network: node, Logger: logger,
		Node: c.Node, Board: node.cluster.gossip,
		Address: address, Advertise: advertise, Listen: set.Listen,
	})
	return inv
}

// endRemoved ends the invitations to regions that the operator has removed.
func (inv *inviter) endRemoved() {
	if inv.service != nil {
		inv.service.EndRemoved()
	}
}

// joining returns the nodes that have used an invitation of this one, and that the roster has not heard of. They hold
// the keys of that moment.
func (inv *inviter) joining() (names []string) {
	if inv.service == nil {
		return nil
	}

	for _, i := range inv.service.List() {
		if i.State == invite.Used && !inv.node.cluster.roster.Knows(i.Node) {
			names = append(names, i.Node)
		}
	}
	return names
}

func (inv *inviter) start(t *tasks) {
	if inv.service != nil {
		t.startExclusive("invitations", inv.service.Run)
	}
}

// canInvite returns an error that names the missing setting.
func (inv *inviter) canInvite() error {
	switch {
	case inv.node.cluster.gossip == nil:
		return errors.New("this node runs alone; set gossip.listen and gossip.key_file, " +
			"or create a network with edge init --gossip-listen ADDRESS:7946")
	case inv.service == nil:
		return errors.New("this node cannot keep invitations; write a folder as state in its edge.yaml, and restart it")
	}
	return nil
}

func (inv *inviter) list(*http.Request) ([]invite.Invitation, error) {
	if err := inv.canInvite(); err != nil {
		return nil, err
	}
	return inv.service.List(), nil
}

func (inv *inviter) revoke(r *http.Request) (invite.Invitation, error) {
	if err := inv.canInvite(); err != nil {
		return invite.Invitation{}, err
	}
	return inv.service.Revoke(r.PathValue("id"))
}

func (inv *inviter) issue(r *http.Request) (invite.Issued, error) {
	request, err := readJSON[invite.Request](r, maxInviteBody)
	if err == nil {
		err = cmp.Or(inv.canInvite(), request.Check())
	}
	if err != nil {
		return invite.Issued{}, err
	}

	_, exists := inv.node.maps.Map().Region(request.Region)
	switch {
	case exists:
		request.Grant = nil
	case request.Grant != nil:
		_, err = inv.node.openGrant(request.Region, request.Grant)
	default:
		err = inv.node.mayAnnounce(request.Region)
	}
	if err != nil {
		return invite.Issued{}, err
	}

	issued, err := inv.service.Issue(request)
	issued.RegionExists = exists
	return issued, err
}

// openGrant parses a grant and verifies it with the operator's public keys.
func (i invitingNode) openGrant(name region.Name, data []byte) (grant revision.Grant, err error) {
	if json.Unmarshal(data, &grant) != nil { // the error could quote the key
		return grant, errors.New("the invitation's grant is damaged; run edge invite again")
	}
	if err := i.revisions.Trust().CheckGrant(grant, name); err != nil {
		return grant, fmt.Errorf("the invitation's grant is not valid: %w", err)
	}
	return grant, nil
}

// signAdvice is the remedy for a region that cannot announce itself.
const signAdvice = "run edge invite where " + revision.PrivateKeyFile + " can be read"

// mayAnnounce returns an error if no URL would let a new region join without a grant.
func (i invitingNode) mayAnnounce(name region.Name) error {
	switch {
	case i.revisions.Removed(name):
		return fmt.Errorf("region %s was removed, so only the operator can add it again; %s", name, signAdvice)
	case len(i.maps.Map().Network().Announced.URLs) == 0:
		return fmt.Errorf("without the operator's key, region %s must announce itself, which network.yaml does not allow; "+
			"add its URL to announced.urls there, or %s", name, signAdvice)
	}
	return nil
}

// invitingNode adapts a node to [invite.Network].
type invitingNode struct {
	config     settings.Config
	current    func() *settings.Config // with the reloaded settings
	restarts   *restarts
	revisions  *revision.Store
	maps       *announce.Follower
	keys       *keyring
	originKeys *clientsig.File // nil without origin_key_file
	cluster    *cluster
	edge       *edge.Edge
}

func (i invitingNode) Frozen() error { return i.restarts.drainsFrozen() }

func (i invitingNode) GossipKeys() [][]byte { return *i.keys.gossip.Load() }

// originKey returns the key for a newcomer, or nil.
func (i invitingNode) originKey() []byte {
	if i.originKeys == nil {
		return nil
	}

	return i.originKeys.Secret()
}

func (i invitingNode) Removed(name region.Name) bool { return i.revisions.Removed(name) }

func (i invitingNode) Forgotten(node string) bool { return i.cluster.roster.Removed(node) }

func (i invitingNode) Members() (list []netip.AddrPort) {
	for _, m := range i.cluster.gossip.Nodes() {
		list = append(list, m.Addr)
	}
	return list
}

// running returns the nodes that hold their names. A new machine may take the name of a dead one.
func (i invitingNode) running() []gossip.Node {
	return slices.DeleteFunc(i.cluster.gossip.Nodes(), func(m gossip.Node) bool {
		return m.State != gossip.Alive && m.State != gossip.Suspect
	})
}

func (i invitingNode) Offer(name region.Name) (invite.Offer, error) {
	current, replicas := i.current().ForNewcomer(name, i.maps.Map(), i.edge.Status().Origins)
	o := invite.Offer{
		Inviter: i.config.Node, Label: i.config.Label, Encrypted: len(i.keys.gossipKeys()) > 0,
		Members: []netip.AddrPort{i.cluster.gossip.Addr()}, OperatorKeys: i.revisions.Trust().Keys.PEM(),
		Files: i.revisions.Files(), Settings: current.Shared(), NotCopied: append(current.Unshared(), replicas...),
		HasOriginKey: i.originKey() != nil, AnswersDNS: anyAnswersDNS(i.cluster.gossip.Statements("node")),
		DNSNames: i.config.DNS.Names,
	}

	for _, m := range i.running() {
		o.TakenNames = append(o.TakenNames, m.Name)
		if !m.Self && len(o.Members) < maxKnownPeers {
			o.Members = append(o.Members, m.Addr)
		}
	}

	// A further node of an announced region announces the same text.
	own, exists := i.maps.Map().Region(name)
	if exists && !revision.Files(o.Files).Has(name) {
		o.Files[revision.FileName(name)] = own.Text()
	}
	return o, nil
}

func (i invitingNode) Check(name region.Name, grant []byte, a invite.Application) error {
	if err := i.checkNode(name, a); err != nil {
		return err
	}

	m := i.maps.Map()
	_, exists := m.Region(name)
	switch isNew := a.RegionFile != ""; {
	case exists == isNew:
		return fmt.Errorf("region %s was added or removed meanwhile; run the command again", name)
	case exists:
		return nil
	}

	file := []byte(a.RegionFile)
	if err := i.revisions.CanAdmit(name, file); err != nil {
		return err
	}

	joining, err := region.ParseRegion(name, revision.FileName(name), file)
	if err != nil {
		return err
	}
	if _, err := region.NewMap(m.Network(), append(slices.Clone(m.Regions()), joining)...); err != nil {
		return fmt.Errorf("--url: an announced region has the hostname of %s; choose another one", joining.URL)
	}

	if grant != nil {
		_, err = i.openGrant(name, grant)
		return err
	}
	return i.checkAnnounced(joining)
}

// checkNode returns an error if the other nodes would not accept the newcomer's name or address.
func (i invitingNode) checkNode(name region.Name, a invite.Application) error {
	c := i.config
	err := gossip.Check(gossip.Config{Node: a.Node, Region: name, Advertise: a.URL, Listen: a.Gossip,
		Keys: i.keys.gossipKeys(), Label: c.Label})
	if err != nil {
		return err
	}

	for _, m := range i.running() {
		switch {
		case m.Name == a.Node:
			return fmt.Errorf("--node: a node named %s runs at %s; choose another name%s",
				m.Name, m.Addr, invite.AdviseOnReplacing(m.Name))
		case m.Addr == a.Gossip:
			return fmt.Errorf("--gossip-listen: node %s has the address %s; choose another port%s",
				m.Name, m.Addr, invite.AdviseOnReplacing(m.Name))
		}
	}

	allowed := slices.ContainsFunc(c.Allow, func(p netip.Prefix) bool { return p.Contains(a.Gossip.Addr()) })
	if len(c.Allow) > 0 && !allowed {
		return fmt.Errorf("gossip.allow of %s does not include %s; add it on all nodes, and restart them",
			c.Node, a.Gossip.Addr())
	}
	return nil
}

// checkAnnounced returns an error unless the other nodes would accept the region's announcement.
func (i invitingNode) checkAnnounced(joining region.Region) error {
	if err := i.mayAnnounce(joining.Name); err != nil {
		return err
	}

	announced := i.maps.Map().Network().Announced
	if !announced.AllowsURL(joining.URL) {
		return fmt.Errorf("--url: %s does not match announced.urls (%s), and the invitation lacks the operator's "+
			"signature; add the URL to announced.urls in network.yaml, or %s",
			joining.URL, strings.Join(announced.URLs, ", "), signAdvice)
	}
	return nil
}

func (i invitingNode) Admit(ctx context.Context, name region.Name, grant []byte, a invite.Application) (
	invite.Welcome, error) {
	warnings, err := i.addRegion(ctx, name, grant, a)
	if err != nil {
		return invite.Welcome{}, err
	}

	// A rotation must know of the newcomer before that gets the keys.
	i.cluster.roster.Recall(a.Node)
	return invite.Welcome{GossipKeys: i.keys.gossipKeys(), OriginKey: i.originKey(), Warnings: warnings}, nil
}

// addRegion gives all nodes the newcomer's region, if the invitation is signed and the region is new.
func (i invitingNode) addRegion(ctx context.Context, name region.Name, grant []byte, a invite.Application) (
	warnings []string, _ error) {
	if grant == nil || a.RegionFile == "" {
		return nil, nil
	}

	opened, err := i.openGrant(name, grant)
	if err != nil {
		return nil, err
	}

	receipt, err := i.revisions.Admit(ctx, opened, []byte(a.RegionFile))
	if err != nil {
		return nil, err
	}

	for _, result := range receipt.Nodes {
		if result.State != rollout.Confirmed {
			warnings = append(warnings,
				fmt.Sprintf("node %s has not confirmed region %s: %s", result.Node, name, result.Detail))
		}
	}
	return warnings, nil
}
