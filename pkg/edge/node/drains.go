package node

import (
	"log/slog"
	"time"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/route/drain"
)

// board adapts gossip to [drain.Board].
type board struct{ *gossip.Gossip }

func (b board) Statements(topic string) []drain.Statement {
	list := b.Gossip.Statements(topic)
	out := make([]drain.Statement, len(list))
	for i, s := range list {
		out[i] = drain.Statement{Subject: s.Subject, Writer: s.Writer, Value: s.Value, Left: s.Left}
	}
	return out
}

// drainConfig configures both drains and blocks.
func drainConfig(c settings.Config, logger *slog.Logger, cl *cluster, onChange func()) drain.Config {
	config := drain.Config{Node: c.Node, State: c.State, Logger: logger, OnChange: onChange, Now: time.Now}
	if cl.gossip != nil {
		config.Board = board{cl.gossip}
	}
	return config
}

// drainEnds returns the end of each active drain, by subject. The result is public, so it omits the author and the
// reason.
func drainEnds(drains *drain.Drains) map[string]string {
	words := map[string]string{}
	for _, d := range drains.List() {
		words[d.Subject()] = d.End()
	}
	return words
}
