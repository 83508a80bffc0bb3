package h2_test

import (
	"testing"
	"testing/synctest"

	"golang.org/x/net/http2"
)

func TestEachSettingsFrameIsAcknowledged(t *testing.T) {
	run(t, func(t *testing.T, s *server, c *client) {
		c.pause() // the server's writes block, so that it would merge the acknowledgements
		c.WritePing(false, [8]byte{})
		c.WriteSettings(tableSize(0))
		c.WriteSettings(streamWindow(1 << 20))
		c.WriteSettings()
		c.send()
		c.resume()
		equal(t, "acknowledgements", c.acknowledgements, 4)

		c.fetch("/hit/1000", 1000) // the server announces the smaller table
		c.fetch("/hit/1000", 1000)
		equal(t, "hits", s.hits.Load(), 1)
	})
}

// synctest fails the test if the layer still waits at its end.
func TestClientLeavesBeforeAcknowledgement(t *testing.T) {
	run(t, func(t *testing.T, _ *server, c *client) {
		c.pause()
		for range 10 {
			c.WriteSettings()
		}
		c.send()
		c.conn.Close()
		c.resume()
	})
}

func TestRepeatedSettingsApplyInOrder(t *testing.T) {
	for name, k := range map[string]struct {
		settings []http2.Setting
		data     int
		goAway   string
	}{
		"table size":    {[]http2.Setting{tableSize(0), tableSize(4096)}, 1000, ""},
		"wider window":  {[]http2.Setting{streamWindow(10), tableSize(100), streamWindow(1000)}, 1000, ""},
		"narrow window": {[]http2.Setting{streamWindow(1000), streamWindow(10)}, 10, ""},
		"invalid value": {[]http2.Setting{{ID: http2.SettingEnablePush, Val: 2}, {ID: http2.SettingEnablePush}}, 0,
			"PROTOCOL_ERROR"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := connect(t, newServer(t), 1<<30, k.settings...)
				c.get("/hit/1000")
				c.send()
				equal(t, "GOAWAY", c.GoAway, k.goAway)
				equal(t, "bytes received", c.Data, k.data)
			})
		})
	}
}
