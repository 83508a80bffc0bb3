package http_test

import (
	"bytes"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/route/replay"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/transport/fastpath"
	"mirrornet/pkg/util/observe"
)

// A fast path hit is logged with its own headers, not with those of the request that made the alias.
func TestFastPathAccessLog(t *testing.T) {
	var log bytes.Buffer
	logs := observe.OpenLogs(io.Discard, &log, false, 0)
	logs.Access.Configure(observe.AccessConfig{Enabled: true, Format: observe.Combined})
	c := rig.New(t).Edge("europe-1", rig.FastPath,
		func(c *rig.Config) { c.Access = logs.Access }).DialFastPath("127.0.0.1")
	c.Warm("GET", "/thing/x?expand=1", "User-Agent: first", "Referer: http://first/")
	hit := c.Do("GET", "/thing/x?expand=1", `user-AGENT:  a "b" `, "Referer: http://r/")
	logs.Access.Log(&observe.Outcome{From: observe.FromEdge, Status: 200})
	logs.Close()
	text := log.String()
	if !hit.ByFastPath || !strings.Contains(text, ` "http://r/" "a \x22b\x22"`+"\n") {
		t.Errorf("fast path %v: %s", hit.ByFastPath, text)
	}
	if !strings.Contains(text, ` "http://first/" "first"`+"\n") || strings.Contains(text, `"first" "http`) {
		t.Errorf("the requests that made the alias: %s", text)
	}
	read := replay.ReadLog(&log)
	if count := len(slices.Collect(read.Entries())); read.Forwarded != 1 || read.Other != 0 ||
		count != strings.Count(text, `"GET /thing/x?expand=1 HTTP/1.1" 200 `) {
		t.Errorf("replay: %+v of %s", read, text)
	}
}

// The hits of one read are sent together. Each is logged with its own client, or with the proxy if it names none.
func TestFastPathLogsEachClientOfABatch(t *testing.T) {
	var log bytes.Buffer
	logs := observe.OpenLogs(io.Discard, &log, false, 0)
	logs.Access.Configure(observe.AccessConfig{Enabled: true, Format: observe.Combined})
	c := rig.New(t).Edge("europe-1", rig.FastPath,
		func(c *rig.Config) { c.Access = logs.Access }).DialFastPath("127.0.0.1")
	c.Warm("GET", "/thing/x", "X-Forwarded-For: 192.0.2.1")

	logged := map[string]string{"192.0.2.2": "192.0.2.2", "192.0.2.3:5, 127.0.0.2": "192.0.2.3", "unknown": "127.0.0.1"}
	var requests []byte
	for list := range logged {
		requests = fmt.Appendf(requests, "GET /thing/x HTTP/1.1\r\nHost: europe.test\r\nX-Forwarded-For: %s\r\n\r\n", list)
	}
	c.Write(requests)
	for range logged {
		if got := c.Receive("GET"); !got.ByFastPath {
			t.Fatalf("got %v, want it from the fast path", got)
		}
	}

	logs.Close()
	for list, client := range logged {
		if count := strings.Count(log.String(), "\n"+client+" "); count != 1 {
			t.Errorf("%q: %d lines for %s in\n%s", list, count, client, &log)
		}
	}
}

func TestFastPathAccessLogDoesNotAllocate(t *testing.T) {
	logs := observe.OpenLogs(io.Discard, io.Discard, false, 0)
	defer logs.Close()
	e := rig.New(t).Edge("europe-1", rig.FastPath, func(c *rig.Config) { c.Access = logs.Access })
	logs.Access.Configure(observe.AccessConfig{Enabled: true})

	log := e.FastPath().Hit
	r := e.NewRequest("GET", "/thing/x", nil)
	key, _ := fastpath.AppendForwardedKey(nil, r, nil, false)
	a := edgetest.AliasOf(e, r, key)
	head := []byte("GET /thing/x HTTP/1.1\r\nHost: h\r\nUser-Agent: é\r\n\r\n")
	peer := netip.MustParseAddrPort("127.0.0.1:1")
	hit := fastpath.Hit{Alias: a, Client: peer, ClientData: e.FastPath().Class(peer).Data, Head: head,
		UserAgent: []byte("é"), Bytes: 1}
	for _, f := range []observe.Format{observe.JSON, observe.Combined} {
		logs.Access.Configure(observe.AccessConfig{Enabled: true, Format: f})
		if count := testing.AllocsPerRun(1000, func() { log(hit) }); count > 0 && !race.Enabled {
			t.Errorf("%s: %v allocations", f, count)
		}
	}
}
