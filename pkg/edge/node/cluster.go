package node

import (
	"context"
	"encoding/json"
	"log/slog"
	"slices"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/gossip/announce"
	"mirrornet/pkg/gossip/roster"
	"mirrornet/pkg/transport/sockets"
)

// A cluster is a node's view of the other nodes, and its own membership among them.
type cluster struct {
	config   settings.Config
	logger   *slog.Logger
	restarts *restarts
	maps     *announce.Follower
	onChange func()

	gossip    *gossip.Gossip // nil for a standalone node
	roster    *roster.Roster // likewise
	departure departure
}

// A clusterListener receives the messages of other nodes, and the changes among them, once gossip runs.
type clusterListener interface {
	onQuery(topic string) []byte
	onExchange(from, topic string, request []byte) []byte
	onStatement(topic string)
	onMembers()
	refresh()
}

// openCluster binds the gossip port and reads the roster. The cluster of a standalone node has neither.
func openCluster(c settings.Config, logger *slog.Logger, set *sockets.Set, restarts *restarts, keys *keyring,
	maps *announce.Follower, listener clusterListener) (_ *cluster, err error) {
	cl := &cluster{config: c, logger: logger, restarts: restarts, maps: maps, onChange: listener.refresh}
	if !c.Gossip.IsValid() {
		return cl, nil
	}

	cl.gossip, err = gossip.New(gossip.Config{
		Node: c.Node, Region: c.Region, Advertise: c.Advertise, Logger: logger,
		Listen: c.Gossip, AdvertiseAddr: c.GossipAdvertise, Join: c.Join,
		Sockets: set, Known: restarts.knownPeers(), Remembered: cl.rememberedAddrs,
		Keys: keys.gossipKeys(), Label: c.Label, Allowed: c.Allow,
		Revision:    func() string { return maps.Map().Revision() },
		Digest:      maps.Digest,
		Answer:      listener.onQuery,
		Respond:     listener.onExchange,
		OnChange:    listener.onMembers,
		OnStatement: listener.onStatement,
	})
	if err != nil {
		return nil, c.GossipListenError(err)
	}

	members := roster.Config{Node: c.Node, Gossip: cl.gossip, State: c.State, Logger: logger, OnChange: cl.onChange}
	if old := restarts.inherited; old != nil {
		members.Inherited = old.Roster
	}
	cl.roster = roster.Open(members)
	return cl, nil
}

// statements adapts gossip to the interface through which the edge reads and shares statements.
type statements struct{ *gossip.Gossip }

func (s statements) Share(topic, subject string, value []byte) error {
	if topic == edge.EntranceTopic {
		return s.Gossip.Share(topic, subject, value, edge.EntranceMemory)
	}
	return s.Gossip.Share(topic, subject, value, 0)
}

func (s statements) Statements(topic string) []topology.Statement {
	list := s.Gossip.Statements(topic)
	out := make([]topology.Statement, len(list))
	for i, st := range list {
		out[i] = topology.Statement{Topic: st.Topic, Subject: st.Subject, Writer: st.Writer, Value: st.Value, Left: st.Left}
	}
	return out
}

// Members returns the nodes known by gossip, or only this node if gossip is disabled.
func (cl *cluster) Members() []topology.Member {
	if cl.gossip == nil {
		return []topology.Member{{Node: cl.config.Node, Region: cl.config.Region, Advertise: cl.config.Advertise,
			Revision: cl.maps.Map().Revision(), State: string(gossip.Alive), Self: true}}
	}

	nodes := slices.DeleteFunc(cl.gossip.Nodes(), cl.forgotten)
	members := make([]topology.Member, len(nodes))
	for i, g := range nodes {
		members[i] = topology.Member{Node: g.Name, Region: g.Region, Advertise: g.Advertise, Revision: g.Revision,
			State: string(g.State),
			Since: g.Since, RTT: g.RTT, Self: g.Self}
	}
	return members
}

// claimName returns an error if a live node already has this node's name.
func (cl *cluster) claimName(ctx context.Context) error {
	if cl.gossip == nil {
		return nil
	}
	err := cl.gossip.Claim(ctx)
	if err != nil {
		ended, end := context.WithCancel(ctx)
		end()
		_ = cl.gossip.Run(ended) // releases the gossip listeners
	}
	return err
}

// addressOf returns a node's advertised URL, or "" if it is unknown.
func (cl *cluster) addressOf(name string) string {
	for _, m := range cl.Members() {
		if m.Node == name {
			return m.Advertise
		}
	}
	return ""
}

// keyHolders returns what each node has last said about its gossip keys.
func (cl *cluster) keyHolders() (holders []adminapi.KeyHolder) {
	if cl.gossip == nil {
		return nil
	}

	for _, s := range cl.gossip.Statements("node") {
		h := adminapi.KeyHolder{Node: s.Subject}
		if json.Unmarshal(s.Value, &h.NodeInfo) == nil && s.Writer == s.Subject {
			holders = append(holders, h)
		}
	}
	return holders
}
