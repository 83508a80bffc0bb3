package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mirrornet/cmd/edge/internal/invite"
	"mirrornet/cmd/edge/internal/revision"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/region"
)

const maxInviteBody = 16 << 10

// openInvitations lets the node invite others. That needs gossip, and a folder in which a used token stays used.
func (n *node) openInvitations() error {
	c := n.config
	if n.gossip == nil || c.State == "" {
		return nil
	}

	address := cmp.Or(c.InviteListen, netip.AddrPortFrom(c.Gossip.Addr(), 0))
	advertise := n.gossip.Addr().Addr()
	if host := address.Addr(); host != c.Gossip.Addr() && !host.IsUnspecified() {
		advertise = host
	}

	n.invitations = invite.New(invite.Config{
		Dir: filepath.Join(c.State, "invitations"), Network: invitingNode{n}, Logger: n.logger,
		Address: address, Advertise: advertise, Listen: n.sockets.Listen,
	})
	return nil
}

func (n *node) startInvitations(t *tasks) {
	if n.invitations != nil {
		t.startExclusive("invitations", n.invitations.Run)
	}
}

// canInvite returns an error that names the missing setting.
func (n *node) canInvite() error {
	switch {
	case n.gossip == nil:
		return errors.New("this node runs alone; set gossip.listen and gossip.key_file, " +
			"or create a network with edge init --gossip-listen ADDRESS:7946")
	case n.invitations == nil:
		return errors.New("this node cannot keep invitations; write a folder as state in its edge.yaml, and restart it")
	}
	return nil
}

func (n *node) listInvitations(*http.Request) ([]invite.Invitation, error) {
	if err := n.canInvite(); err != nil {
		return nil, err
	}
	return n.invitations.List(), nil
}

func (n *node) revokeInvitation(r *http.Request) (invite.Invitation, error) {
	if err := n.canInvite(); err != nil {
		return invite.Invitation{}, err
	}
	return n.invitations.Revoke(r.PathValue("id"))
}

func (n *node) issueInvitation(r *http.Request) (invite.Issued, error) {
	request, err := readJSON[invite.Request](r, maxInviteBody)
	if err == nil {
		err = cmp.Or(n.canInvite(), request.Check(), n.checkProof(request))
	}
	if err != nil {
		return invite.Issued{}, err
	}

	_, exists := n.maps.Map().Region(request.Region)
	switch {
	case exists:
		request.Grant = nil
	case request.Grant != nil:
		_, err = n.openGrant(request.Region, request.Grant)
	default:
		err = n.mayAnnounce(request.Region)
	}
	if err != nil {
		return invite.Issued{}, err
	}

	issued, err := n.invitations.Issue(request)
	issued.RegionExists = exists
	return issued, err
}

// needsProof reports whether the admin listener would hand the gossip key to every user of the machine.
func (n *node) needsProof() bool { return n.config.Token == "" && n.config.GossipKeyFile != "" }

func (n *node) inviteRequirements(*http.Request) (r invite.Requirements, err error) {
	if err := n.canInvite(); err != nil {
		return r, err
	}

	if n.needsProof() {
		r.KeyFile, err = filepath.Abs(n.config.GossipKeyFile)
	}
	return r, err
}

func (n *node) checkProof(request invite.Request) error {
	if !n.needsProof() {
		return nil
	}

	// A rotation leaves the old key in the file, and the right to read that file is what counts.
	keys := slices.Concat(n.gossipKeys(), n.keys.rotation.Store.FileKeys())
	if !request.Proves(keys, time.Now()) {
		return errors.New("an invitation hands out the gossip key, so the request must prove that key; " +
			"run edge invite on the node's machine, after edge reload if the key file has changed")
	}
	return nil
}

// openGrant parses a grant and verifies it with the operator's public keys.
func (n *node) openGrant(name region.Name, data []byte) (grant revision.Grant, err error) {
	if json.Unmarshal(data, &grant) != nil { // the error could quote the key
		return grant, errors.New("the invitation's grant is damaged; run edge invite again")
	}
	if err := n.revisions.Trust().CheckGrant(grant, name); err != nil {
		return grant, fmt.Errorf("the invitation's grant is not valid: %w", err)
	}
	return grant, nil
}

// signAdvice is the remedy for a region that cannot announce itself.
const signAdvice = "run edge invite where " + revision.PrivateKeyFile + " can be read"

// mayAnnounce returns an error if no URL would let a new region join without a grant.
func (n *node) mayAnnounce(name region.Name) error {
	switch {
	case n.revisions.Removed(name):
		return fmt.Errorf("region %s was removed, so only the operator can add it again; %s", name, signAdvice)
	case len(n.maps.Map().Network().Announced.URLs) == 0:
		return fmt.Errorf("without the operator's key, region %s must announce itself, which network.yaml does not allow; "+
			"add its URL to announced.urls there, or %s", name, signAdvice)
	}
	return nil
}

// invitingNode adapts a node to [invite.Network].
type invitingNode struct{ node *node }

func (i invitingNode) Busy() error { return i.node.restarts.drainsFrozen() }

func (i invitingNode) GossipKeys() [][]byte { return *i.node.keys.gossip.Load() }

func (i invitingNode) Removed(name region.Name) bool { return i.node.revisions.Removed(name) }

func (i invitingNode) Forgotten(node string) bool { return i.node.roster.Removed(node) }

func (i invitingNode) Members() (list []netip.AddrPort) {
	for _, m := range i.node.gossip.Nodes() {
		list = append(list, m.Addr)
	}
	return list
}

// running returns the nodes that hold their names. A new machine may take the name of a dead one.
func (i invitingNode) running() []gossip.Node {
	return slices.DeleteFunc(i.node.gossip.Nodes(), func(m gossip.Node) bool {
		return m.State != gossip.Alive && m.State != gossip.Suspect
	})
}

func (i invitingNode) Offer(name region.Name) (invite.Offer, error) {
	n := i.node
	current, replicas := n.reloader.current().ForNewcomer(name, n.maps.Map(), n.edge.Status().Origins)
	o := invite.Offer{
		Inviter: n.config.Node, Label: n.config.Label, Encrypted: len(n.gossipKeys()) > 0,
		Members: []netip.AddrPort{n.gossip.Addr()}, OperatorKeys: n.revisions.Trust().Keys.PEM(),
		Files: n.revisions.Files(), Settings: current.Shared(), NotCopied: append(current.Unshared(), replicas...),
	}

	for _, m := range i.running() {
		o.TakenNames = append(o.TakenNames, m.Name)
		if !m.Self && len(o.Members) < maxKnownPeers {
			o.Members = append(o.Members, m.Addr)
		}
	}

	// A further node of an announced region announces the same text.
	own, exists := n.maps.Map().Region(name)
	if exists && !revision.Files(o.Files).Has(name) {
		o.Files[revision.FileName(name)] = own.Text()
	}
	return o, nil
}

func (i invitingNode) Check(name region.Name, grant []byte, a invite.Application) error {
	if err := i.checkNode(name, a); err != nil {
		return err
	}

	n, m := i.node, i.node.maps.Map()
	_, exists := m.Region(name)
	switch isNew := a.RegionFile != ""; {
	case exists == isNew:
		return fmt.Errorf("region %s was added or removed meanwhile; run the command again", name)
	case exists:
		return nil
	}

	file := []byte(a.RegionFile)
	if err := n.revisions.CanAdmit(name, file); err != nil {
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
		_, err = n.openGrant(name, grant)
		return err
	}
	return i.checkAnnounced(joining)
}

// checkNode returns an error if the other nodes would not accept the newcomer's name or address.
func (i invitingNode) checkNode(name region.Name, a invite.Application) error {
	c := i.node.config
	err := gossip.Check(gossip.Config{Node: a.Node, Region: name, Advertise: a.URL, Listen: a.Gossip,
		Keys: i.node.gossipKeys(), Label: c.Label})
	if err != nil {
		return err
	}

	for _, m := range i.running() {
		switch {
		case m.Name == a.Node:
			return fmt.Errorf("--node: a node named %s runs at %s; choose another name", m.Name, m.Addr)
		case m.Addr == a.Gossip:
			return fmt.Errorf("--gossip-listen: node %s has the address %s; choose another port", m.Name, m.Addr)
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
	if err := i.node.mayAnnounce(joining.Name); err != nil {
		return err
	}

	announced := i.node.maps.Map().Network().Announced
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
	i.node.roster.Recall(a.Node)
	return invite.Welcome{GossipKeys: i.node.gossipKeys(), Warnings: warnings}, nil
}

// addRegion gives all nodes the newcomer's region, if the invitation is signed and the region is new.
func (i invitingNode) addRegion(ctx context.Context, name region.Name, grant []byte, a invite.Application) (
	warnings []string, _ error) {
	if grant == nil || a.RegionFile == "" {
		return nil, nil
	}

	opened, err := i.node.openGrant(name, grant)
	if err != nil {
		return nil, err
	}

	receipt, err := i.node.revisions.Admit(ctx, opened, []byte(a.RegionFile))
	if err != nil {
		return nil, err
	}

	for _, result := range receipt.Nodes {
		if result.State != purge.Confirmed {
			warnings = append(warnings,
				fmt.Sprintf("node %s has not confirmed region %s: %s", result.Node, name, result.Detail))
		}
	}
	return warnings, nil
}
