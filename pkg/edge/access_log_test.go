package edge_test

import (
	"bytes"
	"io"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/lane"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/replay"
)

// A lane hit is logged with its own headers, not with those of the request that made the alias.
func TestLaneAccessLog(t *testing.T) {
	var log bytes.Buffer
	logs := observe.OpenLogs(io.Discard, &log, false, 0)
	logs.Access.Configure(observe.AccessConfig{Enabled: true, Format: observe.Combined})
	c := newLaneEdge(t, func(c *edge.Config) { c.Access = logs.Access }).client("127.0.0.1")
	c.warm("GET", "/thing/x?expand=1", "User-Agent: first")
	hit := c.request("GET", "/thing/x?expand=1", `user-AGENT:  a "b" `, "Referer: http://r/")
	logs.Access.Log(&observe.Outcome{Forwarded: true, Status: 200})
	logs.Close()
	text := log.String()
	if !hit.lane || !strings.Contains(text, ` "http://r/" "a \x22b\x22"`+"\n") {
		t.Errorf("lane %v: %s", hit.lane, text)
	}
	read := replay.ReadLog(&log)
	if n := len(slices.Collect(read.Entries())); read.Forwarded != 1 || read.Other != 0 ||
		n != strings.Count(text, `"GET /thing/x?expand=1 HTTP/1.1" 200 `) {
		t.Errorf("replay: %+v of %s", read, text)
	}
}

func TestLaneAccessLogDoesNotAllocate(t *testing.T) {
	logs := observe.OpenLogs(io.Discard, io.Discard, false, 0)
	defer logs.Close()
	s := newEdge(t, func(c *edge.Config) { c.Access, c.Aliases = logs.Access, lane.NewTable(1<<20) })
	config, aliases := s.edge.Lane(), make(chan *lane.Alias, 3)
	log := config.Log
	config.Log = func(_ netip.AddrPort, a *lane.Alias, _ []byte, _ int64) { aliases <- a }
	logs.Access.Configure(observe.AccessConfig{Enabled: true})
	serveLane(t, s, config).client("127.0.0.1").warm("GET", "/thing/x")
	a, head := <-aliases, []byte("GET /thing/x HTTP/1.1\r\nHost: h\r\nUser-Agent: é\r\n\r\n")
	for _, f := range []observe.Format{observe.JSON, observe.Combined} {
		logs.Access.Configure(observe.AccessConfig{Enabled: true, Format: f})
		peer := netip.MustParseAddrPort("127.0.0.1:1")
		if n := testing.AllocsPerRun(1000, func() { log(peer, a, head, 1) }); n > 0 && raceFactor == 1 {
			t.Errorf("%s: %v allocations", f, n)
		}
	}
}
